using DemoFl.Protocol;
using DemoFl.Sharing;

namespace DemoFl.Learning.Direct;

/// <summary>A round's unmasked answers: their sum in the ring, or each one if they are float32. Thread-safe.</summary>
internal sealed class DirectSum(RoundOrder order, SpareVectors spares)
{
    private readonly Lock _gate = new();
    private readonly RingWidth _ring = order.IsInRing ? (RingWidth)order.RingBits : RingWidth.Bits32;
    private readonly RingVector _lanes = new(RingWidth.Bits64, order.LaneCount);
    private readonly RingVector? _vector = order.IsInRing ? new((RingWidth)order.RingBits, order.Length) : null;
    private readonly Dictionary<int, IOpenAnswer> _open = [];

    /// <summary>Encodes an answer and adds it. One that cannot be encoded leaves the sum as it was.</summary>
    public void Add(int party, PartyAnswer answer)
    {
        if (answer is PooledAnswer pooled && _vector is not null)
        {
            lock (_gate)
            {
                pooled.MoveInto(_vector);
            }

            return;
        }

        var vector = answer.TakeVector(spares, _ring, order.Length);
        var lanes = new RingVector(RingWidth.Bits64, order.LaneCount);
        answer.Write(vector, lanes);
        lock (_gate)
        {
            if (_vector is null)
            {
                _open[party] = new OpenAnswer(vector, lanes);
                return;
            }

            _vector.Add(vector);
            _lanes.Add(lanes);
        }

        spares.Return(vector);
    }

    /// <summary>The aggregate, with the noise of so many leaders. Call it once, after the last answer.</summary>
    public RoundSum Over(int[] parties, int leaders)
    {
        var ids = Array.ConvertAll(parties, DirectParties.IdOf);
        if (_vector is null)
        {
            return new RoundSum(parties.Length, null, null, Array.ConvertAll(parties, party => _open[party])) { PartyIds = ids };
        }

        for (int leader = 0; leader < leaders; leader++)
        {
            LeaderNoise.For(order)?.AddTo(_vector, _lanes);
        }

        return new RoundSum(parties.Length, _vector, _lanes, []) { PartyIds = ids };
    }

    private sealed class OpenAnswer(RingVector vector, RingVector lanes) : IOpenAnswer
    {
        public ReadOnlySpan<byte> Lanes => lanes.Bytes;

        public void Read(Action<int, ReadOnlySpan<byte>> take)
        {
            vector.Read((offset, bytes) => take(checked((int)offset), bytes));
        }

        public void ReadChunks(Action<long, ReadOnlySpan<byte>> take) => vector.Read(take);
    }
}
