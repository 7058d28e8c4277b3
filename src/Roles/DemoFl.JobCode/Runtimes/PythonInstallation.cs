using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Wire;

namespace DemoFl.JobCode;

/// <summary>The owner's interpreter, as <c>demofl/_installation.py</c> describes it. That process sees no job's code and no data.</summary>
/// <param name="Executable">Its full path.</param>
/// <param name="Folders">The folders that it needs.</param>
/// <param name="SearchPath">Its PYTHONPATH in a sandbox.</param>
/// <param name="Missing">The indexes of the requirements that it does not meet.</param>
internal sealed record PythonInstallation(string Executable, string[] Folders, string[] SearchPath, int[] Missing)
{
    /// <summary>Runs the module as <c>python -m</c> would. It takes the requirements as arguments.</summary>
    private const string Script =
        $"import os, runpy, sys; sys.argv += filter(None, os.environ.get('{Inspection.Requirements}', '').split(';')); "
        + "runpy.run_module('demofl._installation', run_name='__main__')";

    /// <summary>Those of Python and of the used packages, by their names.</summary>
    public Dictionary<string, string> Versions { get; init; } = [];

    /// <summary>The protocol version of its package demofl; null if that states none.</summary>
    public string? Protocol { get; init; }

    /// <summary>For training code, which the node reaches through a Unix socket.</summary>
    /// <exception cref="CodeException">The interpreter does not start, or lacks a package.</exception>
    public static Task<PythonInstallation> RequireAsync(
        CodeSettings settings,
        IReadOnlyList<string> packages,
        CancellationToken cancellation
    ) => DescribeAsync(settings, options: [], packages, used: [], cancellation);

    /// <summary>For site functions, which need no socket.</summary>
    /// <inheritdoc cref="RequireAsync" path="/exception"/>
    public static Task<PythonInstallation> ForFunctionsAsync(
        CodeSettings settings,
        IReadOnlyList<string> packages,
        string[] used,
        CancellationToken cancellation
    ) => DescribeAsync(settings, ["--functions"], packages, used, cancellation);

    /// <summary>The interpreter and the packages that may be links, as uv makes them into its own folders.</summary>
    public string[] Links()
    {
        var libraries = Folders.Where(folder => Path.GetFileName(folder) is "site-packages" or "dist-packages");
        return [Executable, .. libraries.SelectMany(LinkedPackages.In)];
    }

    /// <summary>The environment in which it runs a job's code.</summary>
    public Dictionary<string, string> Variables() =>
        new()
        {
            ["PYTHONPATH"] = string.Join(Path.PathSeparator, SearchPath),
            ["PYTHONDONTWRITEBYTECODE"] = "1",
            ["PYTHONUNBUFFERED"] = "1",
        };

    private static async Task<PythonInstallation> DescribeAsync(
        CodeSettings settings,
        string[] options,
        IReadOnlyList<string> packages,
        string[] used,
        CancellationToken cancellation
    )
    {
        string python = settings.Python!;
        var command = new CodeCommand(settings.PathOf(python), ["-c", Script, .. options]);
        command.Variables[Inspection.Requirements] = string.Join(';', packages);
        command.Variables[UsedPackages.Variable] = string.Join(' ', used);
        command.Variables["DEMOFL_PROTOCOL"] = VersionHeader.Value;
        var place = await CodeRuntimes.ForInspectionAsync(settings with { Variables = new Dictionary<string, string>() }, cancellation);
        var output = await Inspection.RunAsync(settings, place, command, cancellation);
        if (!output.HasSucceeded || Array.FindLast(output.Lines, line => line is ['{', .., '}']) is not { } json)
        {
            string setting = settings.Setting("python", "--code-python");
            string remedy = $"install this program's package demofl {settings.Installed}, or set {setting}";
            throw new CodeException(
                "its Python cannot run a job's code",
                $"{python} cannot run a job's code ({output.LastLine}); {remedy}"
            );
        }

        var found = JsonSerializer.Deserialize(json, InstallationJson.Default.PythonInstallation)!;
        if (VersionHeader.Mismatch(found.Protocol, $"the Python package of {python}", "the node") is { } mismatch)
        {
            throw new CodeException("its Python package has another protocol version", mismatch.TrimEnd('.'));
        }

        string missing = string.Join("; ", found.Missing.Select(index => packages[index]));
        return missing is ""
            ? found
            : throw new CodeException($"its Python lacks {missing}", $"the job's code needs {missing}; install that for {python}");
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(PythonInstallation))]
internal sealed partial class InstallationJson : JsonSerializerContext;
