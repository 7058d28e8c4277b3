using DemoFl.Channels;
using DemoFl.Node.Telemetry;
using DemoFl.V1;
using Google.Protobuf;

namespace DemoFl.Node.Sealing;

/// <summary>The keys of one pair: seals, opens, and derives the seeds of masks. Not thread-safe.</summary>
internal sealed class PairKeys(PairChannel channel) : IChannelKeys
{
    public Round Oldest => new(channel.Round);

    public bool IsConfirmed { get; private set; }

    public bool Reaches(Round round) => round.Value >= channel.Round && round.Value - channel.Round <= PairChannel.MaxSkippedRounds;

    public void Close(Round round) => channel.CloseRound(round.Value);

    public PeerFrame Seal(SealContext place, bool toHolder, ReadOnlySpan<byte> content)
    {
        using var timer = new CryptoTimer("seal");
        var message = channel.Seal(place.Round.Value, place.Statement(), content);
        return new PeerFrame
        {
            Sealed = new Sealed
            {
                Slot = (uint)place.Slot.Index,
                Term = place.Term.Value,
                Round = place.Round.Value,
                Attempt = (uint)place.Attempt.Number,
                Kind = (uint)place.Kind,
                Sequence = message.Sequence,
                ToHolder = toHolder,
                Ciphertext = UnsafeByteOperations.UnsafeWrap(message.Ciphertext),
            },
        };
    }

    /// <summary>Opens a message sealed under this context; the caller clears the plaintext.</summary>
    public OpenFailure TryOpen(SealContext place, Sealed message, out byte[] plaintext)
    {
        using var timer = new CryptoTimer("open");
        var failure = channel.TryOpen(place.Round.Value, message.Sequence, place.Statement(), message.Ciphertext.Span, out plaintext);
        IsConfirmed |= failure == OpenFailure.None;
        return failure;
    }

    /// <summary>The seed of a mask; 32 bytes that the caller clears.</summary>
    public byte[] Seed(Round round, byte[] context)
    {
        var seed = new byte[Sharing.MaskSeed.Size];
        channel.DeriveSeed(round.Value, context, seed);
        return seed;
    }

    public void Dispose() => channel.Dispose();
}
