using DemoFl.Cli.Configuration;
using DemoFl.Cli.Tests;
using DemoFl.Sites;

namespace DemoFl.JobCode.Tests;

/// <summary>The parts of a runtime's isolation that can be tried without starting one.</summary>
public sealed class RuntimeGuardTests : RuntimeFolderTests
{
    private static readonly string Image = $"study@sha256:{new string('a', 64)}";

    [Fact]
    public void CodeFor_RelativePaths_AreHiddenWhateverTheWorkingDirectory()
    {
        using var owner = new DataOwner(null, Folder["state"]);
        var data = Read("code-python: python3");
        data = data with { Code = data.Code with { Hidden = ["node.yaml"] } };

        Assert.Contains(Path.GetFullPath("node.yaml"), data.CodeFor(owner, Folder["rows"]).Hidden);
    }

    [Fact]
    public void Files_OfAHiddenFolder_AreProbedUnlessTheOwnerShowsThem()
    {
        Write("kit/weights/model", "");
        string scan = Write("other/scans/first", "");

        var hidden = new HiddenPaths([Folder["kit"], Folder["other"]], searched: [Folder["kit/weights"]]);

        Assert.Equal([Storage.Links.RealPath(scan)], hidden.Files);
    }

    [Fact]
    public void CreateFolder_SlurmFolderThatIsMissing_IsRefusedAndNotMade()
    {
        var slurm = new SlurmSettings(Folder["unmounted"], Program: []);

        Assert.Contains("slurm.folder", Assert.Throws<CodeException>(() => slurm.CreateFolder("node")).Message, StringComparison.Ordinal);
        Assert.False(Path.Exists(Folder["unmounted"]));
    }

    [Fact]
    public void Breach_TemporaryFilesOnDiskBeyondTheMemoryLimit_IsFound()
    {
        Write("work/cache", new string('x', 2000));
        var watch = new LimitWatch(new CodeLimits { Memory = 1000 }, [], temporary: Folder["work"]);

        string?[] looks = [.. Enumerable.Range(0, 5).Select(_ => watch.Breach(root: -1))];

        Assert.Contains("temporary files", looks[^1], StringComparison.Ordinal);
    }

    [UnixFact]
    public async Task Claim_OfANodeThatRuns_KeepsASecondProcessFromRemovingItsContainers()
    {
        string engine = Write("bin/docker", $"#!/bin/sh\necho \"$1\" >> '{Folder["calls"]}'\n");
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(engine, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        CommandSetting.Set("PATH", $"{Folder["bin"]}:/usr/bin:/bin");
        CodeSettings[] runtimes = [Read($"runtimes: {{default: {{python: p, engine: docker, image: '{Image}'}}}}").Code];

        using (await RuntimeClaim.TakeAsync(runtimes, Folder["state"]))
        {
            Assert.Null(await RuntimeClaim.TakeAsync(runtimes, Folder["state"]));
            Assert.Single(await File.ReadAllLinesAsync(Folder["calls"]));
        }

        using var next = await RuntimeClaim.TakeAsync(runtimes, Folder["state"]);
        Assert.Equal(2, (await File.ReadAllLinesAsync(Folder["calls"])).Length);
    }

    [Theory]
    [InlineData("", "Warn")]
    [InlineData("Environment=TMPDIR=/srv/kit/tmp", "Ok")]
    public void Unit_DockerUnderPrivateTmp_NeedsAnotherTemporaryFolder(string line, string verdict)
    {
        Write("demofl-north.service", $"[Service]\nPrivateTmp=yes\n{line}\n");
        var runtime = Read($"runtimes: {{default: {{python: p, engine: docker, image: '{Image}'}}}}").Code;

        Assert.True(UnitCheck.Concerns(runtime));
        Assert.Equal(verdict, UnitCheck.Of("north", [runtime], Folder.Path)!.Verdict.ToString());
    }

    [Theory]
    [InlineData("\"/srv/my kit\"", "Fail")]
    [InlineData("\"/srv/my kit\" -/shared/", "Ok")]
    public void Unit_SlurmFolder_MustBeWritable(string paths, string verdict)
    {
        Write("demofl-north.service", $"[Service]\nProtectSystem=strict\nReadWritePaths={paths}\nRestrictNamespaces=yes\n");
        var runtime = new CodeSettings { Slurm = new SlurmSettings("/shared/demofl", Program: []) };

        Assert.Equal(verdict, UnitCheck.Of("north", [runtime], Folder.Path)!.Verdict.ToString());
    }
}
