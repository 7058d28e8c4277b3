namespace DemoFl.Simulation;

/// <summary>One end of a simulated channel, with per-direction counters and per-round key erasure like the real one.</summary>
internal sealed class PairKeys(Hash256 key, Round firstRound) : IChannelKeys
{
    private ulong _sent;
    private ulong _received;

    public Hash256 Key => key;

    public Round Oldest { get; private set; } = firstRound;

    public bool IsConfirmed => _received > 0;

    public bool Reaches(Round round) => round >= Oldest;

    public void Close(Round round) => Oldest = round.Next;

    public ulong NextSequence() => ++_sent;

    public bool Accepts(PeerFrame.Sealed frame)
    {
        bool fresh = frame.Key == key && frame.Sequence > _received && Reaches(frame.Context.Round);
        _received = fresh ? frame.Sequence : _received;
        return fresh;
    }

    /// <summary>Closes all rounds.</summary>
    public void Dispose() => Oldest = new Round(ulong.MaxValue);
}
