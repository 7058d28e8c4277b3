using DemoFl.Cli.Tests.Errors;
using DemoFl.Consent;
using DemoFl.Node.Owner;
using DemoFl.Protocol;

namespace DemoFl.Cli.Tests.Nodes;

public sealed class PartySetStoreTests : FolderTests
{
    private static readonly RunId Run = new(1);
    private static readonly Hash256 Parties = Hash256.Of([1]);

    [Fact]
    public void Find_AfterARestart_HasOnlyThatRunsSet()
    {
        new PartySetStore(Folder["node"]).Store(Run, Parties);

        var restarted = new PartySetStore(Folder["node"]);

        Assert.Equal(Parties, restarted.Find(Run));
        Assert.Null(restarted.Find(new RunId(2)));
    }

    [Fact]
    public void Find_TruncatedFile_IsAnErrorAndNotAFreshStart()
    {
        var store = new PartySetStore(Folder["node"]);
        store.Store(Run, Parties);
        File.WriteAllBytes(Folder["node", "fixed-parties", $"{Run}"], []);

        const string Message = "{file} is damaged. Restore it, or delete it to accept the parties that the server names.";
        ErrorTable.AssertSays(Message, ExitCode.Refused, Assert.Throws<RecordException>(() => store.Find(Run)).Message);
    }
}
