using DemoFl.Learning;
using DemoFl.Sharing;

namespace DemoFl.Node.Rounds;

/// <summary>
/// What a leader's masks add up to: expanded while parties still upload, so that little is left to do when the round closes. Holds one vector, however many
/// the parties are.
/// </summary>
internal sealed class MaskSum
{
    private readonly RingVector _vector;
    private readonly RingVector _lanes;
    private readonly RunningSum<MaskSeed> _sum;
    private readonly SpareVectors _spares;
    private readonly LeaderNoise? _noise;

    /// <param name="spec">The round.</param>
    /// <param name="spares">Where its vector is from.</param>
    /// <param name="noise">What is added to the sum, or null.</param>
    /// <param name="closed">Cancelled when it closes.</param>
    public MaskSum(RoundOrder spec, SpareVectors spares, LeaderNoise? noise, CancellationToken closed)
    {
        (_spares, _noise) = (spares, noise);
        _vector = spares.TakeWords((RingWidth)spec.RingBits, spec.Length);
        _lanes = new RingVector(RingWidth.Bits64, spec.SentLaneCount());
        _sum = new RunningSum<MaskSeed>(
            seed => Mask.Add(seed, _vector, _lanes), seed => Mask.Subtract(seed, _vector, _lanes), RunAsync);

        Task RunAsync(Action work)
        {
            closed.ThrowIfCancellationRequested();
            return HeavyWork.IsLight(spec, spec.Participants.Length) ? HeavyWork.Inline(work) : HeavyWork.RunAsync(work, closed);
        }
    }

    /// <summary>Begins with a party's mask, which will probably be in the sum. The task never fails.</summary>
    public Task BeginAsync(MaskSeed seed) => _sum.AddAsync(seed);

    /// <summary>A_j: these masks, the vectors that this leader keeps, and its noise. One call at a time; what it gave before is of no use then.</summary>
    /// <exception cref="OperationCanceledException">The round closed first.</exception>
    public async Task<(RingVector Vector, RingVector Lanes)> OfAsync(IReadOnlyCollection<MaskSeed> masks, IReadOnlyCollection<VectorAssembly> kept)
    {
        await _sum.MakeAsync(masks);
        if (kept.Count == 0 && _noise is null)
        {
            return (_vector, _lanes);
        }

        var (vector, lanes) = (new RingVector(_vector.Ring, _vector.Length), new RingVector(RingWidth.Bits64, _lanes.Length));
        vector.Add(_vector);
        lanes.Add(_lanes);
        foreach (var other in kept)
        {
            vector.Add(other.Vector);
            lanes.Add(other.Lanes);
        }

        _noise?.AddTo(vector, lanes);
        return (vector, lanes);
    }

    /// <summary>Clears the sum, which may be that of a single party's mask. Nothing may be under way.</summary>
    public void Clear()
    {
        _spares.Return(_vector);
        _lanes.Clear();
    }
}
