using DemoFl.Coordinator.Rounds;
using DemoFl.Learning;
using DemoFl.Sharing;

namespace DemoFl.Coordinator.Vectors;

/// <summary>What masked vectors add up to, each added when it has come, so that little is left to do when the round closes. Thread-safe.</summary>
internal sealed class UploadSum
{
    private readonly Lazy<RingAggregate> _added;
    private readonly Func<Action, Task> _run;
    private volatile RunningSum<ReceivedVector> _sum;

    public UploadSum(RoundOrder spec)
    {
        // Allocated off the loop, and after the previous round has let go of its sum.
        _added = new(() => new RingAggregate(spec));
        _run = HeavyWork.IsLight(spec, spec.Participants.Length) ? HeavyWork.Inline : HeavyWork.OnThreadOfItsOwn;
        _sum = Empty();
    }

    /// <summary>Begins with a complete vector, which will probably be in the sum. The task never fails.</summary>
    public Task BeginAsync(ReceivedVector vector) => _sum.AddAsync(vector);

    /// <summary>The sum of exactly these; until it is asked for again, the caller's to change.</summary>
    /// <exception cref="InvalidDataException">One cannot be read back from where it was kept.</exception>
    public async Task<RingAggregate> OfAsync(IReadOnlyCollection<ReceivedVector> vectors)
    {
        await _sum.MakeAsync(vectors);
        return _added.Value;
    }

    /// <summary>Begins again from zero, because the caller has changed the sum that it was given.</summary>
    internal void Restart()
    {
        _added.Value.Vector.Clear();
        _added.Value.Lanes.Clear();
        _sum = Empty();
    }

    private RunningSum<ReceivedVector> Empty() =>
        new(vector => _added.Value.Plus([vector]), vector => _added.Value.Minus(vector), _run);
}
