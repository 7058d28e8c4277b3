using System.Text.Json;
using System.Text.RegularExpressions;

namespace DemoFl.Cli.Tests.Deployment;

/// <summary>deploy/systemd and deploy/container: what they start is a command of the program, and systemd knows every setting.</summary>
public sealed partial class ServiceFileTests : FolderTests
{
    private static readonly string Shipped = Path.Combine(Repository.Root, "deploy");

    public static TheoryData<string> Units => ["demofl-server.service", "demofl-node@.service"];

    public static TheoryData<string> Commands => [.. Units, "one-job.conf"];

    /// <summary>Also with the options that docs/operate/deployment.md has an operator add.</summary>
    [Theory]
    [MemberData(nameof(Commands))]
    public void Unit_ItsCommand_IsOneOfTheProgram(string unit)
    {
        string page = File.ReadAllText(Path.Combine(Repository.Root, "docs", "operate", "deployment.md"));
        string added = string.Join(' ', Added().Matches(page).Select(m => m.Value).Where(o => unit.Contains("node", StringComparison.Ordinal) == o.Contains("metrics", StringComparison.Ordinal)));
        Assert.NotEmpty(added);
        string text = File.ReadAllText(Path.Combine(Shipped, "systemd", unit)).Replace("\\\n", "", StringComparison.Ordinal);
        string command = Assert.Single(text.Split('\n'), l => l.StartsWith("ExecStart=/", StringComparison.Ordinal));
        string filled = command["ExecStart=".Length..].Replace("${DEMOFL_SERVER}", "https://x", StringComparison.Ordinal).Replace("$DEMOFL_OPTIONS", added, StringComparison.Ordinal);
        string[] words = filled.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal("/usr/local/bin/demofl", words[0]);
        Assert.Empty(CommandLine.Parse(words[1..]).Errors.Select(e => e.Message));
    }

    [Long]
    [ProgramTheory("systemd-analyze")]
    [MemberData(nameof(Units))]
    public async Task Unit_Systemd_FindsNothingWrong(string unit)
    {
        // It looks for the program, too.
        string text = File.ReadAllText(Path.Combine(Shipped, "systemd", unit)).Replace("/usr/local/bin/demofl", "/bin/true", StringComparison.Ordinal);
        var (exitCode, output, error) = await Programs.RunAsync(["systemd-analyze", "verify", Folder.Write(unit, text)]);

        // Two settings are younger than some systemd, which passes over them.
        string[] complaints = [.. (output + error).Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(l => !Younger().IsMatch(l))];
        Assert.Equal((0, ""), (exitCode, string.Join('\n', complaints)));
    }

    [Theory]
    [MemberData(nameof(Units))]
    public void Unit_ItsRestarts_LeaveToAPersonWhatNeedsOne(string unit)
    {
        string[] settings = File.ReadAllLines(Path.Combine(Shipped, "systemd", unit));
        Assert.Contains("Restart=on-failure", settings);
        Assert.Contains($"RestartPreventExitStatus={ExitCode.Usage} {ExitCode.Refused}", settings);
        Assert.Contains($"SuccessExitStatus={ExitCode.Interrupted}", settings);
    }

    [Fact]
    public void Containerfile_EveryCommand_IsOneOfTheProgram()
    {
        string text = File.ReadAllText(Path.Combine(Shipped, "container", "Containerfile"));
        string[][] commands = [.. Command().Matches(text).Select(m => JsonSerializer.Deserialize<string[]>(m.Groups["words"].Value)!)];
        Assert.Equal(["/usr/local/bin/demofl"], commands[0]);
        Assert.Equal(4, commands.Length);
        Assert.All(commands[1..], c => Assert.Empty(CommandLine.Parse(c[0] == commands[0][0] ? c[1..] : c).Errors.Select(e => e.Message)));
    }

    /// <summary>SQLite and large models need one, and the root file system is read-only.</summary>
    [Theory]
    [InlineData("container/Containerfile", "VOLUME /tmp")]
    [InlineData("systemd/demofl-node@.service", "PrivateTmp=yes")]
    [InlineData("systemd/demofl-server.service", "PrivateTmp=yes")]
    public void Service_ItsTemporaryFolder_IsWritable(string file, string line) =>
        Assert.Contains(line, File.ReadAllLines(Path.Combine(Shipped, file)));

    [GeneratedRegex("(?<=DEMOFL_OPTIONS=)[^`]+")]
    private static partial Regex Added();

    [GeneratedRegex("Unknown key '(RestartSteps|RestartMaxDelaySec)' in section")]
    private static partial Regex Younger();

    /// <summary>Only commands without a shell are found: the image has none.</summary>
    [GeneratedRegex(@"(CMD|ENTRYPOINT) (?<words>\[.*\])", RegexOptions.ExplicitCapture)]
    private static partial Regex Command();
}
