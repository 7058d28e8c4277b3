using DemoFl.Functions;

namespace DemoFl.JobCode;

/// <summary>The owner's R, as a short script describes it. That process sees no job's code and no data.</summary>
/// <param name="Executable">The full path of Rscript.</param>
/// <param name="Folders">The paths that it needs in a sandbox.</param>
/// <param name="Libraries">The folders of its packages.</param>
/// <param name="Versions">Those of R and of the used packages that are not part of it.</param>
internal sealed record RInstallation(string Executable, string[] Folders, string[] Libraries, SiteVersions Versions)
{
    private const string CannotRun = "its R cannot run a job's code";

    /// <summary>Debian's R has links to this folder in its home.</summary>
    private const string Configuration = "/etc/R";

    /// <summary>The requirements are each package's name and lowest version. The runner itself stands in for the package demofl.</summary>
    private const string Script = $$"""
        wanted <- matrix(strsplit(Sys.getenv("{{Inspection.Requirements}}"), " ")[[1]], nrow = 2)
        is_met <- function(name, lowest) {
          name == "demofl" || tryCatch(utils::packageVersion(name) >= numeric_version(lowest), error = function(error) FALSE)
        }
        missing <- Filter(function(i) !is_met(wanted[1, i], wanted[2, i]), seq_len(ncol(wanted)))
        parts <- c(R.home("etc"), R.home("share"), R.home("include"), R.home("doc"))
        writeLines(c(sprintf("home %s", R.home()), sprintf("part %s", parts), sprintf("library %s", .libPaths())))
        writeLines(sprintf("missing %d", as.integer(missing) - 1L))
        writeLines(sprintf("version R %s", getRversion()))
        for (name in setdiff(strsplit(Sys.getenv("DEMOFL_USED_PACKAGES"), " ")[[1]], "demofl")) {
          found <- suppressWarnings(utils::packageDescription(name))
          if (is.list(found) && !identical(found$Priority, "base")) writeLines(paste("version", name, found$Version))
        }
        """;

    /// <summary>The packages that are links, as renv makes them into its cache.</summary>
    public string[] Links() => [.. Libraries.SelectMany(LinkedPackages.In)];

    /// <param name="settings">Settings that name an Rscript.</param>
    /// <param name="packages">The declared packages, such as <c>lme4>=1.1</c>.</param>
    /// <param name="used">The packages whose versions are wanted.</param>
    /// <param name="cancellation">Interrupts the check.</param>
    /// <exception cref="CodeException">R does not start, or lacks a package.</exception>
    public static async Task<RInstallation> RequireAsync(
        CodeSettings settings,
        IReadOnlyList<string> packages,
        string[] used,
        CancellationToken cancellation
    )
    {
        string executable = settings.PathOf(settings.Rscript!);
        using var scratch = new CodeScratch(settings.State);
        string script = Path.Combine(scratch.FullName, "installation.R");
        await File.WriteAllTextAsync(script, Script + "\n", cancellation);
        var wanted = packages.SelectMany(package => $"{package}>=0".Split(">=", StringSplitOptions.TrimEntries).Take(2));
        var place = await CodeRuntimes.ForInspectionAsync(settings, cancellation);
        var command = new CodeCommand(executable, ["--vanilla", place.Show(script, "/job/installation.R")]);
        command.Variables[Inspection.Requirements] = string.Join(' ', wanted);
        command.Variables[UsedPackages.Variable] = string.Join(' ', used);
        var output = await Inspection.RunAsync(settings, place, command, cancellation);
        if (!output.HasSucceeded || ValuesOf("home") is not [var home])
        {
            string setting = settings.Setting("rscript", "--code-rscript");
            throw new CodeException(
                CannotRun,
                $"{settings.Rscript} cannot run a job's code ({output.LastLine}); install R, or set {setting} to its Rscript"
            );
        }

        string missing = string.Join("; ", packages.Where((_, index) => ValuesOf("missing").Contains($"{index}")));
        if (missing is not "")
        {
            throw new CodeException($"its R lacks {missing}", $"the job's code needs {missing}; install that for {settings.Rscript}");
        }

        string real = settings.Image is null ? Storage.Links.RealPath(executable) : executable;
        string[] folders = [real, home, Configuration, .. PrefixOf(home), .. ValuesOf("part"), .. ValuesOf("library")];
        var versions = SiteVersions.Parse(string.Join(',', ValuesOf("version")));
        return new RInstallation(real, Array.FindAll(folders, Path.Exists), ValuesOf("library"), versions);

        string[] ValuesOf(string key)
        {
            string prefix = $"{key} ";
            var matching = output.Lines.Where(line => line.StartsWith(prefix, StringComparison.Ordinal));
            return [.. matching.Select(line => line[prefix.Length..])];
        }
    }

    /// <summary>An R in PREFIX/lib/R, such as conda's, uses the libraries and programs of that prefix.</summary>
    private static string[] PrefixOf(string home) =>
        Directory.GetParent(home) is { Name: "lib" or "lib64", Parent: { } prefix } libraries
            ? [libraries.FullName, Path.Combine(prefix.FullName, "bin")]
            : [];
}
