using DemoFl.Cli.Tests;

namespace DemoFl.JobCode.Tests;

/// <summary>The guards of an image that need no engine. test_runtimes.py has real ones.</summary>
public sealed class ImageTests : RuntimeFolderTests
{
    private static readonly string Digest = new('a', 64);

    [SandboxFact]
    public async Task Open_EngineThatIsolatesNothing_IsRefusedBeforeItGetsTheData()
    {
        // This stand-in runs the node's script on the machine itself, without the parts that need a container.
        string engine = $"""
            #!/bin/sh
            [ "$1" = info ] && exit
            echo "$@" >> '{Folder["calls"]}'
            script=$(echo "$@" | sed 's/.*source=\([^,]*\),target=.job.start.*/\1/')
            eval "$(sed -n '/^set -- /,/^mkfifo/p' "$script" | sed '$d')"
            exec "$@"
            """;

        var refusal = await RefusalOfAsync(engine);

        Assert.Equal("its image does not isolate a job's code", refusal.Told);
        Assert.Contains("could reach the node's network", refusal.Message, StringComparison.Ordinal);
        string call = Assert.Single(await File.ReadAllLinesAsync(Folder["calls"]));
        Assert.DoesNotContain("/job/data", call, StringComparison.Ordinal);
        Assert.Matches($"--pull=never --network=none .* --label=demofl.node=\\w+ .* study@sha256:{Digest} ", call);
    }

    [SandboxFact]
    public async Task Open_EngineThatLosesTheProbesOutput_IsRefused()
    {
        var refusal = await RefusalOfAsync("#!/bin/sh\nexit 0\n");

        Assert.Contains("gave no result", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Verify_FileThatHasChanged_IsRefused()
    {
        string pinned = Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData("first"u8));
        Write("study.sif", "first");
        var image = Read($"runtimes: {{default: {{python: p, engine: apptainer, image: 'study.sif@sha256:{pinned}'}}}}").Code.Image!;
        await image.VerifyAsync(default);

        Write("study.sif", "another");

        var refusal = await Assert.ThrowsAsync<CodeException>(() => image.VerifyAsync(default));
        Assert.Contains("restore the image, or pin that digest", refusal.Message, StringComparison.Ordinal);
    }

    [SandboxTheory]
    [InlineData("name=seccomp name=rootless", " --user=0:0 --env=")]
    [InlineData("name=seccomp", " --user=1001:1002 --group-add=20 --group-add=30 --env=")]
    public async Task Run_UnderDocker_HasTheNodesRightsAndNoProxy(string security, string user)
    {
        InstallDocker($"#!/bin/sh\necho '[{security}]'\n");

        string line = await CommandLineAsync("docker", devices: "");

        Assert.Contains(user, line, StringComparison.Ordinal);
        string[] cleared = ["HTTP_PROXY=", "https_proxy=", "ALL_PROXY=", "ftp_proxy=", "NVIDIA_VISIBLE_DEVICES=void"];
        Assert.All(cleared, variable => Assert.Contains($" --env={variable} ", line, StringComparison.Ordinal));
    }

    [SandboxTheory]
    [InlineData("docker", " --gpus=\"device=2,0\" ")]
    [InlineData("podman", " --device=nvidia.com/gpu=2 --device=nvidia.com/gpu=0 ")]
    public async Task Run_WithGpus_AsksTheToolkitForThemByTheirPositionsOnTheBus(string engine, string options)
    {
        InstallDocker("#!/bin/sh\n");

        Assert.Contains(options, await CommandLineAsync(engine, "/dev/nvidia1, /dev/nvidia2"), StringComparison.Ordinal);
        var refusal = await Assert.ThrowsAsync<CodeException>(() => CommandLineAsync(engine, "/dev/nvidia3"));
        Assert.Contains("lists no GPU /dev/nvidia3", refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>In the second case, Slurm's list has only that GPU. In the third, another GPU is out of order.</summary>
    [Theory]
    [InlineData("0,2", "", "/dev/nvidia2 /dev/nvidia1")]
    [InlineData("0", "/dev/nvidia0", "/dev/nvidia0")]
    [InlineData("2", "/dev/nvidia0 /dev/nvidia1", "/dev/nvidia1")]
    [InlineData("", "", "")]
    public void GrantedGpus_WhoseDevicesHaveOtherNumbers_AreThoseOfSlurm(string numbers, string usable, string devices)
    {
        string[] gpus = NvidiaGpu.InBusOrder(WriteProc());

        string[] granted = SlurmAgent.GrantedGpus(numbers, gpus, gpu => usable is "" || usable.Split(' ').Contains(gpu));

        Assert.Equal(devices, string.Join(' ', granted));
    }

    /// <summary>The kernel's view of a node with two further groups, and of three GPUs.</summary>
    private string WriteProc()
    {
        Write("proc/self/status", "Uid:\t1001\t1001\t1001\t1001\nGid:\t1002\t1002\t1002\t1002\nGroups:\t20 30 \n");
        foreach (var (bus, minor) in new[] { ("3a", 0), ("18", 2), ("ab", 1) })
        {
            Write($"proc/driver/nvidia/gpus/0000-{bus}-00.0/information", $"Model: \t\t T4\nDevice Minor: \t {minor}\n");
        }

        return Folder["proc"];
    }

    private async Task<string> CommandLineAsync(string engine, string devices)
    {
        string keys = $"python: p, engine: {engine}, image: 'study@sha256:{Digest}'" + (devices is "" ? "" : $", devices: [{devices}]");
        var command = await EngineCommand.OpenAsync(Read($"runtimes: {{default: {{{keys}}}}}").Code, WriteProc());
        return string.Join(' ', command.Run("name", [], "/job/start", Folder.Path).ArgumentList);
    }

    /// <param name="engine">A script that stands in for Docker.</param>
    private void InstallDocker(string engine)
    {
        string path = Write("bin/docker", engine);
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        CommandSetting.Set("PATH", $"{Folder["bin"]}:/usr/bin:/bin");
    }

    private async Task<CodeException> RefusalOfAsync(string engine)
    {
        InstallDocker(engine);
        var runtime = Read($"runtimes: {{default: {{python: p, engine: docker, image: 'study@sha256:{Digest}'}}}}").Code;

        var needs = new RuntimeNeeds([], Folder["rows"], Folder.Path, "/bin/true");
        return await Assert.ThrowsAsync<CodeException>(() => CodeRuntimes.OpenAsync(runtime, needs, default));
    }
}
