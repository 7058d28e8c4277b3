using DemoFl.JobCode;

namespace DemoFl.Cli.Tests.Code;

/// <summary>The guards of an image that need no engine. The second tier's list runtimes has real ones.</summary>
public sealed class ImageTests : RuntimeFolderTests
{
    private static readonly string Digest = new('a', 64);

    [SandboxFact]
    public async Task Open_EngineThatIsolatesNothing_IsRefusedBeforeItGetsTheData()
    {
        // This stand-in runs the node's script on the machine itself, without the parts that need a container.
        string engine = $"""
            #!/bin/sh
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

    /// <param name="engine">A script that stands in for Docker.</param>
    private async Task<CodeException> RefusalOfAsync(string engine)
    {
        string path = Write("bin/docker", engine);
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        TestContext.Set("PATH", $"{Folder["bin"]}:/usr/bin:/bin");
        var runtime = Read($"runtimes: {{default: {{python: p, engine: docker, image: 'study@sha256:{Digest}'}}}}").Code;

        var needs = new RuntimeNeeds([], Folder["rows"], Folder.Path, "/bin/true");
        return await Assert.ThrowsAsync<CodeException>(() => CodeRuntimes.OpenAsync(runtime, needs, default));
    }
}
