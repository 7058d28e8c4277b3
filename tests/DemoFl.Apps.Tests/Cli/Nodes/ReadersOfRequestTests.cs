using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Protocol;
using DemoFl.Sites;

namespace DemoFl.Cli.Tests.Nodes;

public sealed class ReadersOfRequestTests
{
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Request_ForAPrivateJob_NamesItsReadersAndNotAllUsers(int kMin)
    {
        var tensors = new ParameterLayout([new TensorShape("w", [1])]);
        var terms = new JobTerms("external", default, 0, tensors, Layout.Masked, 3, 3) { KMin = kMin };
        var offer = new JobOffer(default, terms, new V1.JobBrief { Readers = { "ada" } }, default);

        string answers = JobRequests.Of(offer).Summary!.Answers;

        Assert.Contains("The job is private: its readers (ada)", answers, StringComparison.Ordinal);
        Assert.DoesNotContain("server's users", answers, StringComparison.Ordinal);
    }
}
