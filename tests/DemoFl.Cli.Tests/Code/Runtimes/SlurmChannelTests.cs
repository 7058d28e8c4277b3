using System.IO.Pipelines;
using System.Text;
using DemoFl.JobCode;

namespace DemoFl.Cli.Tests.Code;

/// <summary>The way between a node and its allocation, without Slurm. The second tier's list runtimes has a real cluster.</summary>
public sealed class SlurmChannelTests : CodeFolderTests
{
    private static readonly byte[] Rows = Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat("patient 7,", 1000)));

    [Fact]
    public async Task Send_LargeFrame_LiesEncryptedInTheFolderAndOpensOnlyUnchanged()
    {
        var (relay, agent) = await ConnectAsync();
        relay.Send(new Frame(FrameKind.Transfer) { Data = Rows });
        relay.Send(new Frame(FrameKind.Transfer) { Data = Rows });
        byte[] first = await File.ReadAllBytesAsync(Folder["shared/to-agent-1"]);
        Assert.True(first.AsSpan().IndexOf("patient"u8) < 0);

        Assert.Equal(Rows, agent.Receive().Data);
        Assert.False(File.Exists(Folder["shared/to-agent-1"]));

        await File.WriteAllBytesAsync(Folder["shared/to-agent-2"], first);
        Assert.Throws<IOException>(agent.Receive);
    }

    [SandboxFact]
    public async Task Mirror_ChangedFolder_SendsItsFilesAndRemovalsButNothingBehindALink()
    {
        var (relay, agent) = await ConnectAsync();
        var sent = new FolderMirror(agent, 0, Path.GetDirectoryName(Write("state/old", "1"))!);
        var received = new FolderMirror(relay, 0, Directory.CreateDirectory(Folder["copy"]).FullName);
        sent.SendChanges();
        File.Delete(Folder["state/old"]);
        Write("state/deep/new", "2");
        File.CreateSymbolicLink(Folder["state/keys"], Path.GetDirectoryName(Write("keys/north.key", "secret"))!);

        sent.SendChanges();
        sent.Send("keys/north.key");
        agent.Send(new Frame(FrameKind.Exit));
        while (relay.Receive() is { Kind: not FrameKind.Exit } frame)
        {
            received.Apply(frame);
        }

        string only = Assert.Single(Directory.GetFiles(Folder["copy"], "*", SearchOption.AllDirectories));
        Assert.Equal((Folder["copy/deep/new"], "2"), (only, await File.ReadAllTextAsync(only)));
    }

    private async Task<(SealedChannel Relay, SealedChannel Agent)> ConnectAsync()
    {
        string folder = Directory.CreateDirectory(Folder["shared"]).FullName;
        SlurmLink.CreateSecret(folder);
        var toAgent = new Pipe();
        var toRelay = new Pipe();
        var ends = await Task.WhenAll(Task.Run(() => Open(toRelay, toAgent, true)), Task.Run(() => Open(toAgent, toRelay, false)));
        return (ends[0], ends[1]);

        SealedChannel Open(Pipe input, Pipe output, bool isRelay) =>
            new SlurmLink(new StreamReader(input.Reader.AsStream()), new StreamWriter(output.Writer.AsStream()), folder, isRelay).Seal();
    }
}
