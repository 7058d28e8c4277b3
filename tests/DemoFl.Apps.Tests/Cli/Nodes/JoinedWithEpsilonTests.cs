using DemoFl.Consent;

namespace DemoFl.Cli.Tests.Nodes;

[Slow]
public sealed class JoinedWithEpsilonTests : FolderTests
{
    /// <summary>A node that passes the gate leaves too, because its data does not fit the model.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false, "--no-book")]
    [InlineData(false, "--allow=training")]
    public async Task Node_RestartedWithoutStay_RefusesTrainingWithoutNoise(bool refuses, params string[] options)
    {
        EpsilonLatch.In(OwnerFolder.PathOf(Folder.Path, "alice")).Set(dataset: null);
        await using var federation = await Federation.StartAsync(Rules.Of(nodes: 3, rounds: 1));
        string[] node = ["node", "--name=alice", $"--server={federation.Address}", $"--keys={Folder.Path}"];

        var (code, _, error) = await Demofl.RunAsync([.. node, "--data=generated:train=30,test=10", .. options]);

        Assert.Equal(ExitCode.Refused, code);
        Assert.Equal(refuses, error.Contains("joined a job with an epsilon", StringComparison.Ordinal));
    }
}
