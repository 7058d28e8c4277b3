namespace DemoFl.Protocol;

/// <summary>
/// A node's channels as a party: one to each slot's current leader. Channels to leaders replaced in the open round are retained until it
/// closes, only to derive masks.
/// </summary>
internal sealed class SlotChannels<TKeys> : IDisposable
    where TKeys : class, IChannelKeys
{
    private readonly SortedDictionary<int, PeerChannel<TKeys>> _present = [];
    private readonly SortedDictionary<int, PeerChannel<TKeys>> _aside = [];

    public PeerChannel<TKeys>? Find(Slot slot) => _present.GetValueOrDefault(slot.Index);

    /// <summary>The channel to a seat's leader, even if since replaced.</summary>
    public PeerChannel<TKeys>? Find(Seat seat)
    {
        if (Find(seat.Slot) is { } present && present.Seat == seat)
        {
            return present;
        }

        if (_aside.TryGetValue(seat.Slot.Index, out var aside) && aside.Seat == seat)
        {
            return aside;
        }

        return null;
    }

    public void Add(PeerChannel<TKeys> channel) => _present.Add(channel.Seat.Slot.Index, channel);

    /// <summary>
    /// Keeps the channels of unchanged seats. A slot refilled twice in one round retains its first leader's channel, to which this party
    /// may have announced.
    /// </summary>
    public void Seat(LeaderSet leaders, bool roundIsOpen)
    {
        foreach (var channel in _present.Values.Where(c => !leaders.Seats.Contains(c.Seat)).ToArray())
        {
            _present.Remove(channel.Seat.Slot.Index);
            if (!roundIsOpen || !_aside.TryAdd(channel.Seat.Slot.Index, channel))
            {
                channel.Keys.Dispose();
            }
        }
    }

    public void CloseRound(Round round)
    {
        _present.Erase(c => !c.Close(round));
        _aside.Erase();
    }

    public void Dispose()
    {
        _present.Erase();
        _aside.Erase();
    }
}
