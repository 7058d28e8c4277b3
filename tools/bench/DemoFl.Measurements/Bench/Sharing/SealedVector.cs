using System.Security.Cryptography;
using DemoFl.Channels;
using DemoFl.Wire;

namespace DemoFl.Measurements.Bench.Sharing;

/// <summary>A vector that a party seals piece by piece for a leader, which opens it: so it travels in the layout <c>rotating</c>.</summary>
internal sealed class SealedVector : IDisposable
{
    private const ulong Round = 1;

    private readonly byte[] _words = RandomNumberGenerator.GetBytes(PartyUpdate.Length * sizeof(uint));
    private readonly PairChannel _party;
    private readonly PairChannel _leader;

    public SealedVector()
    {
        using AgreementKey party = AgreementKey.Create(), leader = AgreementKey.Create();
        using var kem = DecapsulationKey.Create();
        using var secret = EncapsulatedSecret.Encapsulate(kem.EncapsulationKey.Span).Secret;
        byte[] transcript = new byte[AgreementKey.TranscriptHashSize];
        _party = party.Agree(leader.PublicKey.Span, transcript, ChannelRole.Party, Round, secret);
        _leader = leader.Agree(party.PublicKey.Span, transcript, ChannelRole.Holder, Round, secret);
    }

    /// <summary>Seals each piece and opens it.</summary>
    public void Pass()
    {
        for (var at = 0; at < _words.Length; at += WireLimits.PieceBytes)
        {
            var message = _party.Seal(Round, [], _words.AsSpan(at, Math.Min(WireLimits.PieceBytes, _words.Length - at)));
            if (_leader.TryOpen(Round, message.Sequence, [], message.Ciphertext, out _) != OpenFailure.None) throw new InvalidOperationException("A piece did not open.");
        }
    }

    public void Dispose()
    {
        _party.Dispose();
        _leader.Dispose();
    }
}
