namespace DemoFl.Node.Tests.Sealing;

/// <summary>Promise P9: every channel has an ML-KEM secret, whatever the server relays.</summary>
public sealed class SuiteTests : IDisposable
{
    private static readonly Slot Own = new(0);
    private static readonly Round First = new(5);

    private readonly List<Peer> _peers = [];

    [Fact]
    public void Answer_ToAnOffer_CarriesASecret()
    {
        var holder = New("ada");
        var party = New("bob");
        var offer = Begin(holder, party);
        var answer = party.Book.Answer(offer).Answer!;

        Assert.Equal(1184, offer.Offer.EncapsulationKey.Length);
        Assert.Equal(1088, answer.Answer.Ciphertext.Length);
        Assert.Null(holder.Book.Accept(party.Id, answer));
        Assert.Null(holder.Book.Open(party.Id, FromParty(party, SealedKind.Seed)!).Objection);
    }

    [Fact]
    public void Accept_CiphertextTakenOutOrReplaced_IsRefused()
    {
        var holder = New("ada");
        var party = New("bob");
        var offer = Begin(holder, party);
        var answer = party.Book.Answer(offer).Answer!;

        Assert.NotNull(holder.Book.Accept(party.Id, answer with { Answer = answer.Answer with { Ciphertext = default } }));
        Assert.Contains(
            "signature",
            holder.Book.Accept(party.Id, answer with { Answer = answer.Answer with { Ciphertext = new byte[1088] } }),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Answer_OfferWhoseMlKemKeyWasStripped_IsRefused()
    {
        var party = New("bob");
        var signed = Begin(New("ada"), party);

        var (answer, objection) = party.Book.Answer(signed with { Offer = signed.Offer with { EncapsulationKey = default } });

        Assert.Null(answer);
        Assert.Contains("signature", objection, StringComparison.Ordinal);
    }

    public void Dispose() => _peers.ForEach(p => p.Dispose());

    private static SignedOffer Begin(Peer holder, Peer party)
    {
        var leaders = new LeaderSet(Some.Run, new Term(2), [new Seat(Own, holder.Id, holder.Options.Incarnation, new Term(2))]);
        holder.Book.Seat(leaders, roundIsOpen: false);
        party.Book.Seat(leaders, roundIsOpen: false);
        return holder.Book.Offer(leaders, Own, First);
    }

    private static V1.Sealed? FromParty(Peer party, SealedKind kind) =>
        party.Book.SealToHolder(Own, kind, First, default, PeerContents.ToBytes(new PeerMessage.Confirm()))?.Frame.Sealed;

    private Peer New(string name)
    {
        _peers.Add(new Peer(name));
        return _peers[^1];
    }
}
