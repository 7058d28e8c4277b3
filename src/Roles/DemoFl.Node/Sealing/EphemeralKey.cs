using DemoFl.Channels;

namespace DemoFl.Node.Sealing;

/// <summary>One side's ephemeral keys in a key agreement: a leader's offer or a party's answer.</summary>
internal sealed class EphemeralKey(bool offers) : IHalfKey<PairKeys>
{
    private readonly AgreementKey _key = AgreementKey.Create();
    private readonly DecapsulationKey? _second = offers ? DecapsulationKey.Create() : null;
    private EncapsulatedSecret? _sent;

    public ReadOnlyMemory<byte> PublicKey => _key.PublicKey;

    public ReadOnlyMemory<byte> EncapsulationKey => _second?.EncapsulationKey ?? default;

    /// <summary>Loads and compiles the code of a key agreement, with keys that it discards.</summary>
    public static void WarmUp()
    {
        using var agreement = AgreementKey.Create();
        using var key = DecapsulationKey.Create();
        var (ciphertext, secret) = EncapsulatedSecret.Encapsulate(key.EncapsulationKey.Span);
        secret.Dispose();
        key.Decapsulate(ciphertext).Dispose();
    }

    public ReadOnlyMemory<byte>? Encapsulate(ReadOnlyMemory<byte> encapsulationKey)
    {
        try
        {
            (byte[] ciphertext, _sent) = EncapsulatedSecret.Encapsulate(encapsulationKey.Span);
            return ciphertext;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    public PairKeys? Agree(KeyOffer offer, KeyAnswer answer, Hash256 transcript, bool asHolder)
    {
        EncapsulatedSecret? received = null;
        try
        {
            received = asHolder ? _second!.Decapsulate(answer.Ciphertext.Span) : null;
            var peerKey = asHolder ? answer.PublicKey : offer.PublicKey;
            var role = asHolder ? ChannelRole.Holder : ChannelRole.Party;
            return new PairKeys(_key.Agree(peerKey.Span, transcript.ToArray(), role, offer.FirstRound.Value, received ?? _sent!));
        }
        catch (ArgumentException)
        {
            return null;
        }
        finally
        {
            received?.Dispose();
        }
    }

    public void Dispose()
    {
        _key.Dispose();
        _second?.Dispose();
        _sent?.Dispose();
    }
}
