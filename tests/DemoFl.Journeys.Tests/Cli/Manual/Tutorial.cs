using System.Text.RegularExpressions;
using DemoFl.Cli.Tests.Deployment;

namespace DemoFl.Cli.Tests.Manual;

/// <summary>
/// A page of docs/start as a script. Its <c>sh</c> blocks run in one shell, and its <c>text</c> blocks quote output.
/// Any other block is a file, named by the comment on its first line.
/// </summary>
internal sealed partial class Tutorial(string page)
{
    /// <summary>A bare <c>wait</c> would ignore exit codes, and a failed step would leave its servers running.</summary>
    private const string Preamble = """
        wait() { for id in ${*:-$(jobs -p)}; do builtin wait $id; done; }
        trap 'kill $(jobs -p) 2>/dev/null || true; builtin wait' EXIT

        """;

    private readonly (string Language, string Text)[] _blocks =
    [
        .. Block()
            .Matches(File.ReadAllText(Path.Combine(Repository.Root, "docs", "start", page)))
            .Select(match => (match.Groups["language"].Value, match.Groups["text"].Value)),
    ];

    /// <summary>The only quoted output that contains this text.</summary>
    public string Quote(string part) =>
        Assert.Single(_blocks, block => block.Language == "text" && block.Text.Contains(part, StringComparison.Ordinal)).Text.TrimEnd();

    /// <summary>Runs the page with free ports for 7070 to 7079, and returns its output. Every command must succeed.</summary>
    /// <param name="folder">The shell's working folder.</param>
    /// <param name="hosted">Whether the commands run in this process, which is several times cheaper.</param>
    public async Task<string> RunAsync(TemporaryFolder folder, bool hosted = false)
    {
        using var ports = new ReservedPorts(10);
        using var programs = new TemporaryFolder();
        File.CreateSymbolicLink(programs["python3"], Interpreter.Path);
        if (hosted && !OperatingSystem.IsWindows())
        {
            string standIn = programs.Write("demofl", $"#!/bin/sh\nexec {HostedProgram.Line} \"$@\"\n");
            File.SetUnixFileMode(standIn, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        var environment = new Dictionary<string, string>
        {
            ["PATH"] = $"{programs.Path}:{Guide.StandIns}:{Environment.GetEnvironmentVariable("PATH")}",
            ["DOTNET"] = Started.Host,
            ["DEMOFL"] = hosted ? HostedProgram.Line : TestedProgram.Path,
            ["PYTHONPATH"] = Interpreter.Package,
            ["PYTHONDONTWRITEBYTECODE"] = "1",
            ["XDG_CONFIG_HOME"] = programs["config"],
            ["DEMOFL_PROFILE"] = "",
            ["OMP_NUM_THREADS"] = "1",
        };
        string script = Port().Replace(string.Concat(_blocks.Select(ScriptOf)), port => $"{ports[port.Value[^1] - '0']}");
        var shell = Started.Command("bash", ["-euo", "pipefail", "-c", Preamble + script], environment);
        shell.WorkingDirectory = folder.Path;
        try
        {
            var (exitCode, output, error) = await Started.RunAsync(shell, patience: TimeSpan.FromMinutes(8));
            Assert.True(exitCode == 0, $"{output}\n{error}{NodeLogs(folder)}");
            return output;
        }
        catch (TimeoutException timeout)
        {
            throw new TimeoutException(NodeLogs(folder), timeout);
        }
    }

    private static string ScriptOf((string Language, string Text) block)
    {
        if (block.Language is "sh" or "text")
        {
            return block.Language == "sh" ? block.Text : "";
        }

        Assert.Matches(@"^# \S+\n", block.Text);
        return $"cat > {block.Text.Split('\n')[0][2..]} <<'EOF'\n{block.Text}EOF\n";
    }

    private static string NodeLogs(TemporaryFolder folder) =>
        string.Concat(
            Directory.EnumerateFiles(folder.Path, "*.log", SearchOption.AllDirectories).Select(log => $"\n{log}:\n{File.ReadAllText(log)}")
        );

    [GeneratedRegex(@"\b707\d\b")]
    private static partial Regex Port();

    [GeneratedRegex(@"^```(?<language>\w*)\n(?<text>.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Block();
}
