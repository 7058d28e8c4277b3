using DemoFl.Hosting.Output;
using DemoFl.Jobs;

namespace DemoFl.Cli.Tests.Hosts;

public sealed class RunEndTests : FolderTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Conclude_MemberHasMissedTheRewindOfAFailedQuery_DeletesItsSumsUnlessItWasOnlyStopped(bool isInterrupted)
    {
        Directory.CreateDirectory(Folder["checkpoints"]);
        string state = Folder.Write("checkpoints/round-000002.state", "small counts");
        var query = JobFile.Read(null, ["task=histogram", "column=age", "range=0,100"]).Task;
        var end = new RunEnd(query, Succeeded: false, "refused", state) { IsReplicated = true, IsInterrupted = isInterrupted };

        end.Conclude(new EventLines(_ => { }));

        Assert.Equal(isInterrupted, File.Exists(state));
    }
}
