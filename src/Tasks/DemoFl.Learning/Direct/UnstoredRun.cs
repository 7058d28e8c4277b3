using DemoFl.Protocol;
using DemoFl.Sharing;

namespace DemoFl.Learning.Direct;

/// <summary>A training run of which only the last model matters. It has no folder, and reports nothing.</summary>
internal sealed class UnstoredRun : IDirectRun
{
    private readonly IRoundSubject _subject;
    private SubjectState _state;

    private UnstoredRun(IRoundSubject subject, SubjectState start)
    {
        _subject = subject;
        _state = start;
    }

    public Blob Content => _state.Blob;

    /// <summary>Returns the last committed model, also of a run that has failed.</summary>
    /// <param name="rules">The job's rules.</param>
    /// <param name="subject">The task.</param>
    /// <param name="start">The initial parameters.</param>
    /// <param name="parties">The parties.</param>
    /// <param name="cancellation">Abandons the run.</param>
    public static async Task<float[]> TrainAsync(
        CoordinatorRules rules,
        IRoundSubject subject,
        ReadOnlyMemory<float> start,
        DirectParties parties,
        CancellationToken cancellation
    )
    {
        var state = new TrainingState(Blob.CopyOf(start.Span), 0, new ClipState(rules.Encoding.Clip, 0), moments: null, judged: null);
        var run = new UnstoredRun(subject, state);
        var driver = new RoundDriver(rules, parties, run, new SpareVectors());
        await driver.RunAsync(subject.Next(state), lastRound: default, cancellation);
        return run.Content.Values.ToArray();
    }

    public Task<CoordinatorInput> CommitAsync(RoundOrder order, CarriedRound round) => Task.FromResult(Commit(order, round.Sum));

    public void On(CoordinatorEvent happened) { }

    private CoordinatorInput Commit(RoundOrder order, RoundSum sum)
    {
        try
        {
            var step = _subject.Take(_state, order, sum);
            _state = step.State;
            return new CoordinatorInput.CommitDone(order.Round, _state.Hash, step.Totals, _subject.Next(_state));
        }
        catch (RescaleException e)
        {
            return new CoordinatorInput.Rescaled(order.Round, e.Limits) { Contributors = e.Contributors };
        }
        catch (UnusableSumException e)
        {
            return new CoordinatorInput.CommitFailed(order.Round, e.Message) { EndsRun = e.EndsRun };
        }
    }
}
