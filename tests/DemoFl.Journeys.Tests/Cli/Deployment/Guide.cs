using System.Diagnostics;
using System.Text.RegularExpressions;

namespace DemoFl.Cli.Tests.Deployment;

/// <summary>
/// Runs the deployment guides' commands in a shell in a temporary folder. The scripts in StandIns replace tools that a test machine lacks.
/// </summary>
internal sealed partial class Guide
{
    /// <summary>The folder of the scripts.</summary>
    public static readonly string StandIns = Path.Combine(
        Repository.Root,
        "tests",
        "DemoFl.Journeys.Tests",
        "Cli",
        "Deployment",
        "StandIns"
    );

    /// <summary>The pages that install or upgrade a deployment.</summary>
    public static readonly string Page = Read("deployment.md") + Read("../../CHANGELOG.md") + Read("overlays.md");

    private readonly TemporaryFolder _folder;

    public Guide(TemporaryFolder folder)
    {
        _folder = folder;
        Directory.CreateDirectory(Volumes);
        Directory.CreateSymbolicLink(folder["deploy"], Path.Combine(Repository.Root, "deploy"));
    }

    /// <summary>The folder in which the fake kubectl stores its input.</summary>
    public string Volumes => _folder["volumes"];

    /// <summary>The path at which the fake systemctl records the enabled units.</summary>
    public string Units => _folder["units"];

    /// <summary>Variables for the stand-in scripts, with those scripts first on the PATH.</summary>
    public Dictionary<string, string> Environment =>
        new()
        {
            ["PATH"] = $"{StandIns}:{System.Environment.GetEnvironmentVariable("PATH")}",
            ["DOTNET"] = Started.Host,
            ["DEMOFL"] = TestedProgram.Path,
            ["VOLUMES"] = Volumes,
            ["UNITS"] = Units,
        };

    /// <summary>The only code block that contains this text.</summary>
    public static string Block(string part) =>
        Assert.Single(Blocks().Matches(Page).Select(m => m.Groups["text"].Value), b => b.Contains(part, StringComparison.Ordinal));

    /// <summary>Runs the commands and returns their output; every line must succeed.</summary>
    public async Task<string> TypeAsync(string text) => await Started.RunAsync(Shell(text)).SucceededAsync();

    /// <summary>Starts the commands without waiting for them.</summary>
    public Started Start(string text) => new(Shell(text));

    private static string Read(string page) => File.ReadAllText(Path.Combine(Repository.Root, "docs", "operate", page));

    private ProcessStartInfo Shell(string text)
    {
        var start = Started.Command("bash", ["-euo", "pipefail", "-c", text], Environment);
        start.WorkingDirectory = _folder.Path;
        return start;
    }

    [GeneratedRegex("^```[a-z]*\n(?<text>.*?)^```", RegexOptions.ExplicitCapture | RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Blocks();
}
