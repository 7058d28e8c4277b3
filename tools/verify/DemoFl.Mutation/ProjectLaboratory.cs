using System.Diagnostics;
using System.Reflection;
using System.Runtime.Loader;
using DemoFl.Tests;

namespace DemoFl.Mutation;

/// <summary>
/// Tries mutants of a node's owner side on the histories of DemoFl.Data.Tests, which must be built. Those libraries need source generators,
/// so MSBuild compiles their <see cref="Schemata"/>, into a temporary folder. A history uses several threads, so one mutant runs at a time.
/// </summary>
internal sealed class ProjectLaboratory : IDisposable
{
    private const string Tests = "DemoFl.Data.Tests";
    private const string SwitchName = "DemoFl.ActiveMutant";

    private const string Switch = $$"""
        internal static class ActiveMutant { public static string Name => (string)System.AppContext.GetData("{{SwitchName}}"); }
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("demofl-mutants-");

    /// <summary>Reports each mutant, and returns whether all were caught.</summary>
    /// <exception cref="MutantException">A mutant does not fit the sources.</exception>
    public static bool Hunt(Mutant[] mutants, TimeSpan maxTime, TextWriter output)
    {
        using var laboratory = new ProjectLaboratory();
        laboratory.Compile(mutants);
        var firstViolation = laboratory.LoadHistories();
        var report = new Report(output);
        foreach (var mutant in mutants)
        {
            try
            {
                report.Add(FindingOf(mutant));
            }
            catch (InvalidOperationException e)
            {
                report.Add(mutant.Name, $"{e.Message}: {e.InnerException?.Message}");
            }
        }

        return report.IsGood;

        Finding FindingOf(Mutant mutant)
        {
            var clock = Stopwatch.StartNew();
            Violation? caught = null;
            int seeds = 0;
            for (; caught is null && clock.Elapsed < maxTime; seeds++)
            {
                ulong seed = mutant.FirstSeed + (ulong)seeds;
                var violation = ViolationAt(seed, mutant.Name);
                caught = violation is not null && ViolationAt(seed, active: null) is null ? violation : null;
            }

            return new Finding(mutant, caught, seeds, clock.Elapsed);
        }

        Violation? ViolationAt(ulong seed, string? active)
        {
            AppContext.SetData(SwitchName, active);
            return firstViolation(seed, 1) is { } found ? Violation.Parse(found) : null;
        }
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private void Compile(Mutant[] mutants)
    {
        var schemata = new Schemata(path => File.ReadAllText(Path.Combine(Repository.Root, path)).ReplaceLineEndings("\n"));
        if (Array.Find(mutants, mutant => !schemata.TryAdd(mutant)) is { } wider)
        {
            throw new MutantException($"{wider.Name} changes more than the bodies of members. Break its rule inside one.");
        }

        foreach (var project in schemata.Sources().GroupBy(file => ProjectFolderOf(file.Key)))
        {
            foreach (var (path, text) in project.Append(new($"{project.Key}/ActiveMutant.cs", Switch)))
            {
                var file = new FileInfo(Path.Combine(_folder.FullName, path));
                file.Directory!.Create();
                File.WriteAllText(file.FullName, text);
            }

            Compile(project.Key);
        }
    }

    /// <summary>A source file's path begins with its project's folder, such as <c>src/Data/DemoFl.Consent</c>.</summary>
    private static string ProjectFolderOf(string path) => string.Join('/', path.Split('/')[..3]);

    private void Compile(string project)
    {
        string[] properties =
        [
            "Configuration=Release",
            "RunAnalyzers=false",
            "TreatWarningsAsErrors=false",
            "BuildProjectReferences=false",
            $"WovenFolder={_folder.FullName}",
            $"WovenProject={project}",
            $"CustomAfterMicrosoftCommonTargets={Path.Combine(Repository.Root, "tools", "verify", "DemoFl.Mutation", "Woven.targets")}",
        ];
        string folder = Path.Combine(Repository.Root, project);
        string[] arguments = ["msbuild", folder, "-t:PrepareForBuild;ResolveReferences;PrepareResources;Compile", "-clp:ErrorsOnly"];
        var start = new ProcessStartInfo("dotnet", [.. arguments, .. properties.Select(property => $"-p:{property}")]);
        start.RedirectStandardOutput = true;
        using var build = Process.Start(start)!;
        string errors = build.StandardOutput.ReadToEnd();
        build.WaitForExit();
        if (build.ExitCode != 0)
        {
            throw new MutantException($"{project} does not compile: {errors}");
        }
    }

    private Func<ulong, int, string?> LoadHistories()
    {
        string built = Path.Combine(Repository.Root, "tests", Tests, "bin", "Release", "net11.0");
        var tests = new Context([_folder.FullName, built]).LoadFromAssemblyName(new AssemblyName(Tests));
        var histories = tests.GetType("DemoFl.Consent.Tests.Histories.ProjectHistoryTests", throwOnError: true)!;
        return histories.GetMethod("FirstViolation")!.CreateDelegate<Func<ulong, int, string?>>();
    }

    /// <summary>Loads each assembly from the first of the folders that has it.</summary>
    private sealed class Context(string[] folders) : AssemblyLoadContext("projects")
    {
        protected override Assembly? Load(AssemblyName assemblyName)
        {
            var paths = folders.Select(folder => Path.Combine(folder, $"{assemblyName.Name}.dll"));
            if (paths.FirstOrDefault(File.Exists) is not { } path)
            {
                return null;
            }

            // A loaded file could not be deleted on Windows.
            using var image = File.OpenRead(path);
            return LoadFromStream(image);
        }
    }
}
