using System.CommandLine;
using DemoFl.Lab.Doctor;

namespace DemoFl.Cli.Tests;

public sealed class DoctorTests : FolderTests
{
    private static readonly string[] Names =
        ["runtime", "order", "cores", "memory", "simd", "aes", "crypto", "loopback", "disk", "fsync", "time", "sdk", "python3", "protoc", "node",
            "sandbox"];

    [Fact]
    public async Task Doctor_ThisMachine_FailsNothingAndLeavesNothing()
    {
        var facts = await DoctorCommand.Create().FactsAsync("--folder", Folder.Path);
        var findings = facts["findings"]!.AsArray().Select(f => f!.AsObject()).ToArray();
        Assert.Equal(Names, findings.Select(f => f.Text("name")));
        Assert.All(findings, f => Assert.Equal(f.Text("verdict") == "ok", f["fix"] is null));
        Assert.Empty(Folder.Files);
    }

    [JobCode.Tests.SandboxTheory]
    [InlineData("name: north\nkeys: small/keys\ndata: generated", "small/keys, for the owner's logs")]
    [InlineData("name: north\nkeys: keys\ndata: small/north.csv", "small, for the disclosure log")]
    [InlineData("service: true\nfolder: small/runs", "small/runs, for the runs")]
    public async Task Doctor_ConfigWritesToAFullDisk_Fails(string config, string finding)
    {
        string disk = Directory.CreateDirectory(Folder["small"]).FullName;
        string[] mounts = ["--dev-bind", "/", "/", "--size", "65536", "--tmpfs", disk];
        string[] table = ["--bind", Folder.Write("north.csv", "x,y\n1,0\n2,1\n"), Path.Combine(disk, "north.csv")];
        string[] doctor = [Started.Host, TestedProgram.Path, "doctor", "--config", Folder.Write("config.yaml", config)];

        var (exitCode, output, _) = await Started.RunAsync(Started.Command("bwrap", [.. mounts, .. table, .. doctor]));

        Assert.Equal(ExitCode.Failed, exitCode);
        Assert.Contains(finding, Assert.Single(output.Split('\n'), line => line.StartsWith("fail  disk", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Doctor_ForPeople_IsALineAFinding()
    {
        var (output, _) = await DoctorCommand.Create().RunAsync("--folder", Folder.Path);
        string[] lines = output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(Names.Length, lines.Length);
        Assert.All(Names.Zip(lines), pair => Assert.Matches($"^(ok  |warn|fail)  {pair.First} ", pair.Second));
    }

    [Theory]
    [InlineData("it is unknown", "it is unknown. Fix: Correct it.")]
    [InlineData("it is unknown.", "it is unknown. Fix: Correct it.")]
    [InlineData("did you mean 'runtimes'?", "did you mean 'runtimes'? Fix: Correct it.")]
    public void Finding_WithAFix_EndsItsDetailWithOneMark(string detail, string text) =>
        Assert.Equal($"fail  config    {text}", Finding.Fail("config", detail, "Correct it.").ToString());

    [Fact]
    public async Task Loopback_ThisMachine_MakesARealCall()
    {
        var finding = await LoopbackCheck.RunAsync(CancellationToken.None);
        Assert.Equal((Verdict.Ok, null), (finding.Verdict, finding.Fix));
        Assert.Contains("gRPC call", finding.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Doctor_FolderThatIsNotThere_NamesIt() =>
        await DoctorCommand.Create().RefusesAsync(["--folder", Folder["none"]], ExitCode.Usage, Folder["none"], "--folder");

    [LinuxFact]
    public async Task Doctor_FolderThatCannotBeWritten_FailsWithExitCodeOne()
    {
        var output = new StringWriter();
        var parsed = DoctorCommand.Create().Parse(["--folder", "/proc", "--json"]);
        int exitCode = await parsed.InvokeAsync(new InvocationConfiguration { Output = output, EnableDefaultExceptionHandler = false });
        Assert.Equal(ExitCode.Failed, exitCode);
        var sync = JsonNode.Parse(output.ToString())!["findings"]!.AsArray().Select(f => f!.AsObject()).Single(f => f.Text("name") == "fsync");
        Assert.Equal("fail", sync.Text("verdict"));
        Assert.Contains("/proc", sync.Text("detail"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2, 1)]
    [InlineData(1, 0)]
    public void Findings_AtTheirThresholds_ChangeTheirVerdict(int cores, int enough)
    {
        var verdict = enough == 1 ? Verdict.Ok : Verdict.Warn;
        Assert.Equal(verdict, MachineChecks.Cores(cores).Verdict);
        Assert.Equal(verdict, MachineChecks.Memory((1L << 30) - 1 + enough).Verdict);
        Assert.Equal(verdict, DiskChecks.Space("x", (1L << 30) - 1 + enough).Verdict);
        Assert.Equal(verdict, DiskChecks.Sync(TimeSpan.FromMilliseconds(100 - enough)).Verdict);
        Assert.Equal(enough == 1 ? Verdict.Warn : Verdict.Fail, DiskChecks.Space("x", (16L << 20) - 1 + enough).Verdict);
        Assert.Equal(enough == 1 ? Verdict.Ok : Verdict.Fail, MachineChecks.ByteOrder(enough == 1).Verdict);
    }

    [Fact]
    public void Time_BeforeTheProgramWasMade_Fails()
    {
        var built = new DateTime(2030, 5, 5, 0, 0, 0, DateTimeKind.Utc);
        Assert.Equal(Verdict.Ok, MachineChecks.Time(built.AddDays(-1), built).Verdict);
        Assert.Equal(Verdict.Fail, MachineChecks.Time(built.AddDays(-3), built).Verdict);
    }

    [Fact]
    public void Tools_PathWithNothing_WarnsAndSaysHowToInstall()
    {
        Assert.All(ToolChecks.All(Folder.Path).Append(ToolChecks.Sdk(Folder.Path)), f => Assert.Equal(Verdict.Warn, f.Verdict));
        string python = Folder.Write(OperatingSystem.IsWindows() ? "python3.exe" : "python3", "");
        Assert.Equal((Verdict.Ok, true), ToolChecks.All(Folder.Path).Where(f => f.Name == "python3").Select(f => (f.Verdict, f.Detail.Contains(python, StringComparison.Ordinal))).Single());
    }

    [Theory]
    [InlineData("10.0.300", false)]
    [InlineData("11.0.100", true)]
    [InlineData("preview", false)]
    public void Sdk_NewestBesideDotnet_IsJudgedByItsVersion(string version, bool suffices)
    {
        Folder.Write(OperatingSystem.IsWindows() ? "dotnet.exe" : "dotnet", "");
        Directory.CreateDirectory(Folder["sdk", version]);
        Assert.Equal(suffices ? Verdict.Ok : Verdict.Warn, ToolChecks.Sdk(Folder.Path).Verdict);
    }
}
