namespace DemoFl.Coordinator.Tests;

public sealed class RunDefinitionTests
{
    [Fact]
    public void Announcement_OfAJobWithoutWeights_HasTheTensorThatReleasedNodesExpect()
    {
        var job = Relay.Job.Of("job", new Count(), new SubjectState(new byte[] { 1 }), longestAnswer: 7, Some.Rules());

        var announced = JobAnnouncement.Of(job, withBrief: false, withSettings: false);

        Assert.Equal(("count", 7u), (announced.Subject, announced.Dimension));
        Assert.Equal(TensorLists.ToWire("answer", [7]), Assert.Single(announced.Tensors));
    }

    [Fact]
    public void Definition_OfACopiedJob_FollowsItsPublicMembers()
    {
        var training = Some.Job();
        var begin = new SubjectState(new byte[] { 1 });
        Assert.True(training.Definition.HasWeights);

        var count = training with { Begin = begin, Subject = new Count() };

        Assert.False(count.Definition.HasWeights);
        Assert.Equal(begin.Hash, ModelSnapshot.StartOf(count).Hash);
        Assert.Equal(training, count with { Subject = null, Begin = null });
    }

    private sealed class Count : IRoundSubject
    {
        public string Name => "count";

        public NextStep Next(SubjectState state) => new NextStep.End(true, "counted");

        public SubjectStep Take(SubjectState state, Protocol.RoundOrder order, RoundSum sum) => throw new NotSupportedException();

        public SubjectReport Show(SubjectState state) => new();
    }
}
