namespace DemoFl.Protocol;

/// <summary>One end of a channel between a party and a leader.</summary>
/// <param name="Keys">Its keys.</param>
/// <param name="Peer">The node at the other end.</param>
/// <param name="Seat">The leader's seat. Confirmation messages belong to the term in which it was taken.</param>
/// <param name="PublicKey">The peer's identity key, authenticated at key agreement.</param>
internal sealed record PeerChannel<TKeys>(TKeys Keys, NodeId Peer, Seat Seat, ReadOnlyMemory<byte> PublicKey)
    where TKeys : class, IChannelKeys
{
    /// <summary>
    /// Ratchets past a round. Returns false if the keys cannot reach it, which makes the channel unusable. An unconfirmed channel keeps its
    /// initial keys for the confirmation.
    /// </summary>
    internal bool Close(Round round)
    {
        if (!Keys.IsConfirmed || Keys.Oldest > round)
        {
            return true;
        }

        bool serves = Keys.Reaches(round);
        if (serves)
        {
            Keys.Close(round);
        }

        return serves;
    }
}

internal static class PeerChannels
{
    /// <summary>Erases the keys of these channels, or of all.</summary>
    public static void Erase<TKey, TKeys>(this IDictionary<TKey, PeerChannel<TKeys>> channels, Func<PeerChannel<TKeys>, bool>? which = null)
        where TKeys : class, IChannelKeys
    {
        foreach (var (key, channel) in channels.Where(c => which is null || which(c.Value)).ToArray())
        {
            channel.Keys.Dispose();
            channels.Remove(key);
        }
    }
}

/// <summary>A leader's share of a party's vector: a mask, or the masked vector itself.</summary>
/// <param name="Keys">The keys from which the mask seed is derived.</param>
/// <param name="Seat">The leader's seat.</param>
/// <param name="Context">The seed's derivation context; null if this leader receives the vector instead of a mask.</param>
internal sealed record PairMask<TKeys>(TKeys Keys, Seat Seat, byte[]? Context)
    where TKeys : class, IChannelKeys;
