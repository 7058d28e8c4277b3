using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.BySite;

/// <summary>The party's side of a <see cref="SiteRelease"/>, for one job. Thread-safe.</summary>
internal sealed class SiteReleaseParty
{
    private readonly Lock _gate = new();

    /// <summary>The sets of parties of the pooled rounds. One that allowed dropouts has no fixed set, and an empty text.</summary>
    private readonly HashSet<string> _pooled = [];

    /// <summary>Notes a pooled round that the party answers with data.</summary>
    public void NotePooled(RoundOrder order)
    {
        lock (_gate)
        {
            _pooled.Add(order.KMin == order.Participants.Length ? ExactGroup.Of(order) : "");
        }
    }

    /// <summary>Answers either round. The first also shows the owner their own figures.</summary>
    /// <param name="order">The round request.</param>
    /// <param name="self">The party's id.</param>
    /// <param name="release">The state, as the server has sent it.</param>
    /// <param name="sheets">The figures.</param>
    /// <param name="offer">The site's values and consent.</param>
    /// <exception cref="NoAnswerException">The request contradicts the state, allows dropouts, or is plain.</exception>
    public PartyAnswer Answer(RoundOrder order, NodeId self, SiteRelease release, SiteSheet[] sheets, SiteOffer offer)
    {
        if (offer.Own.Length != sheets.Length || !HasPooledWith(order))
        {
            return Unable(order, self, release, sheets, offer.Owner);
        }

        var places = PlacesOf(order, release, sheets);
        int place = order.Participants.IndexOf(self);
        foreach (var (sheet, own) in release.Replies is [] ? sheets.Zip(offer.Own) : [])
        {
            OwnFigures.Deliver(order.Run, sheet, own, offer.Owner);
        }

        var reply = new SiteReply(offer.Owner.Name, offer.Owner.Decide(offer.Request));
        if (release.Replies is [] || reply.Consent != SiteConsent.Given)
        {
            return WithoutFigures(order, self, release, sheets, reply);
        }

        List<long> words = [];
        OwnerBook? book = null;
        for (int i = 0; i < sheets.Length; i++)
        {
            var sheet = sheets[i];
            var own = offer.Own[i];
            if (own.Objection is null)
            {
                book = offer.Record(i);
            }

            OwnFigures.NoteSent(order.Run, sheet, own, offer.Owner);
            foreach (var (group, figures) in sheet.AllGroups.Zip(own.AllGroups))
            {
                words.AddRange(places.Write(place, group, figures));
            }
        }

        bool hasData = Array.Exists(offer.Own, own => own.Objection is null);
        var ofData = offer.Owner.Book is null ? LogExemption.NoLog : LogExemption.None;
        return new ExactAnswer(words.ToArray())
        {
            Book = book,
            Exemption = hasData ? ofData : LogExemption.NoData,
            Form = hasData ? AnswerForm.Figures : AnswerForm.Consent,
        };
    }

    /// <summary>The answer of a site that no longer has the data of the pooled rounds.</summary>
    public static PartyAnswer Unable(RoundOrder order, NodeId self, SiteRelease release, SiteSheet[] sheets, SiteOwner owner) =>
        WithoutFigures(order, self, release, sheets, new SiteReply(owner.Name, SiteConsent.Unable));

    /// <summary>The server reports the consent of all, and could lie. In the second round, random words enforce a refusal.</summary>
    private static ExactAnswer WithoutFigures(RoundOrder order, NodeId self, SiteRelease release, SiteSheet[] sheets, SiteReply reply)
    {
        var places = PlacesOf(order, release, sheets);
        int place = order.Participants.IndexOf(self);
        long[] words = release.Replies is [] ? places.WriteConsent(place, reply) : SitePlaces.Filler(order.Length);
        return new ExactAnswer(words) { Exemption = LogExemption.NoData, Form = AnswerForm.Consent };
    }

    private static SitePlaces PlacesOf(RoundOrder order, SiteRelease release, SiteSheet[] sheets)
    {
        // One site's random words hide the others' figures only in a sum.
        if (!order.Delivery.HasLeaders)
        {
            throw new NoAnswerException("figures of single sites need secure aggregation; leave layout out");
        }

        int sites = order.Participants.Length;
        return order.KMin == sites && order.Noise is null && order.Length == release.NextLength(sites, sheets)
            ? new SitePlaces(sites)
            : throw new NoAnswerException("the round for figures of single sites does not fit its question, or lets parties drop out");
    }

    /// <summary>Without one of the pooled parties, the round would give that party's figures by subtraction.</summary>
    private bool HasPooledWith(RoundOrder order)
    {
        lock (_gate)
        {
            return _pooled.SetEquals([ExactGroup.Of(order)]);
        }
    }
}

/// <summary>A site's part in a <see cref="SiteRelease"/>.</summary>
/// <param name="Owner">Decides.</param>
/// <param name="Request">From <see cref="SiteOwner.RequestOf"/>.</param>
/// <param name="Own">One for each sheet; empty if the site no longer has the data of the pooled rounds.</param>
/// <param name="Record">Enters a sheet, by its index, in the disclosure log before it leaves. Returns that log, or null for none.</param>
internal sealed record SiteOffer(SiteOwner Owner, Ask Request, OwnSheet[] Own, Func<int, OwnerBook?> Record);
