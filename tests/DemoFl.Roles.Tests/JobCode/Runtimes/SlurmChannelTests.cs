using System.IO.Pipelines;
using System.Text;

namespace DemoFl.JobCode.Tests;

/// <summary>The way between a node and its allocation, without Slurm. test_runtimes.py has a real cluster.</summary>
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

    [SandboxFact]
    public async Task Mirror_FileAndFolderThatSwapKinds_AreFollowed()
    {
        var (relay, agent) = await ConnectAsync();
        var sent = new FolderMirror(agent, 0, Path.GetDirectoryName(Write("state/a", "1"))!);
        var received = new FolderMirror(relay, 0, Directory.CreateDirectory(Folder["copy"]).FullName);
        received.ReceiveAtNode(scratch: 2);
        Write("state/b/deep/old", "2");
        sent.SendChanges();
        Directory.Delete(Folder["state"], recursive: true);
        Write("state/a/deep/new", "3");
        Write("state/b", "4");

        sent.SendChanges();
        agent.Send(new Frame(FrameKind.Exit));
        while (relay.Receive() is { Kind: not FrameKind.Exit } frame)
        {
            received.Apply(frame);
        }

        Assert.Equal(
            [Folder["copy/a/deep/new"], Folder["copy/b"]],
            Directory.GetFiles(Folder["copy"], "*", SearchOption.AllDirectories).Order()
        );
    }

    [Theory]
    [InlineData(100L, 10_000, "old old old", true)]
    [InlineData(100L, 10_000, "a b", false)]
    [InlineData(null, 600, "a", true)]
    [InlineData(null, 599, "a", false)]
    public void Quota_FilesOfAHundredBytes_AreAdmittedWhileThereIsRoom(long? scratch, long free, string names, bool isAdmitted)
    {
        var quota = new MirrorQuota(new() { ["old"] = 100 }, scratch, () => new Storage.DiskSpace(free, Total: 10_000));
        var files = names.Split(' ').Select(name => new Frame(FrameKind.FileEnd, Text: name) { Data = new byte[100] });

        var refusal = Record.Exception(() => files.ToList().ForEach(quota.Admit));

        Assert.Equal(isAdmitted ? null : typeof(MirrorException), refusal?.GetType());
    }

    [SandboxFact]
    public async Task Send_LinkInPlaceOfItsFile_WritesNothing()
    {
        var (relay, _) = await ConnectAsync();
        File.CreateSymbolicLink(Folder["shared/to-agent-1"], Write("keys/north.key", "secret"));

        Assert.Throws<IOException>(() => relay.Send(new Frame(FrameKind.Transfer) { Data = Rows }));

        Assert.Equal("secret", await File.ReadAllTextAsync(Folder["keys/north.key"]));
    }

    [SandboxFact]
    public void CreateFolder_LinkUnderTheNodesName_IsRefused()
    {
        var slurm = new SlurmSettings(Folder.Path, []);
        File.CreateSymbolicLink(Folder["demofl-linked"], Directory.CreateDirectory(Folder["other"]).FullName);

        Assert.Throws<CodeException>(() => slurm.CreateFolder("linked"));

        Assert.Empty(Directory.GetFileSystemEntries(Folder["other"]));
        Assert.True(Directory.Exists(slurm.CreateFolder("new")));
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
