using DemoFl.Coordinator.Definitions;

namespace DemoFl.Jobs.Tests.Contributors;

/// <summary>The count of contributors outlasts another job's turn.</summary>
public sealed class CarriedCountTests
{
    [Theory]
    [InlineData(5UL, 2)]
    [InlineData(4UL, 0)]
    public void Restore_InTheNextTurn_HasOnlyTheCountOfTheStoredCommit(ulong storedRound, int shown)
    {
        var job = ExternalJob.Of(1) with { Submission = new() { Carried = new CarriedState() } };
        var state = new TrainingState(new byte[8], 1, new Sharing.ClipState(0.5, 0), null, null) { ShownFigures = new([0, 1]) };
        var commit = job.Definition.CommitOf(new Round(5), 4, new SubjectStep(state, new RoundTotals(1, 0, 0, 0, 0))).Record;
        commit.Round = storedRound;
        var progress = new RunProgress(default, default, default, 1, state.Hash, state.Clip, null, new ModelSnapshot(state));

        var restored = Assert.IsType<TrainingState>(job.Definition.Restore(progress with { LastCommit = commit }));

        Assert.Equal(shown, restored.ShownFigures.Count);
    }
}
