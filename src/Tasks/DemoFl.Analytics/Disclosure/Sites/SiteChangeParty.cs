using System.Runtime.InteropServices;
using System.Text;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// Answers one round of a <see cref="SiteChange"/>. The server is not trusted with it: a site adopts a set only with every party's
/// signature for this run and question, and without that its disclosure log refuses the sums.
/// </summary>
/// <param name="source">The dataset.</param>
/// <param name="log">The job's access to its disclosure log.</param>
/// <param name="round">The round.</param>
/// <param name="query">The question.</param>
/// <param name="noisy">The digest of its noisy counts.</param>
internal sealed class SiteChangeParty(OwnerTableSource source, QueryLog log, SiteChangeRound round, TableQuery query, ulong noisy)
{
    private readonly SubjectOrder _order = round.DryRun;
    private readonly string _group = ExactGroup.Of(round.DryRun);
    private readonly SiteHistory _history = new(source, log.Book, round.DryRun);

    private SiteChange Change => round.Change;

    /// <exception cref="NoAnswerException">An approval or a signature is missing, or the dry run fails.</exception>
    public PartyAnswer Answer()
    {
        if (source.KeepsBook && log.Book.AdoptedGroup == _group)
        {
            source.Consent.RequireEarlier([SiteRequests.AdoptionId(_group)]);
        }

        switch (Change.Stage)
        {
            case SiteChangeStage.DryRun when NeedsConsent():
                return AnswerOf([1], skipped: 0);
            case SiteChangeStage.Newcomers:
                string[] newcomers = _history.NewcomersTo(query);
                return AnswerOf(Array.ConvertAll(Change.Parties, party => newcomers.Contains(party) ? 1L : 0), Change.Marks.Length);
            case SiteChangeStage.Consent:
                return AnswerOf(Consent(), Change.Signatures.Length);
            case SiteChangeStage.Adoption:
                RequireSignatures();
                Adopt();
                break;
        }

        log.Check(_order, query, noisy);
        return log.Blank;
    }

    private ExactAnswer AnswerOf(long[] words, int skipped) => log.Answer(words[skipped..(skipped + round.Length)], LogExemption.NoData);

    private bool NeedsConsent()
    {
        bool isRefused = false;
        ExactGroup.Enter(() => isRefused = log.Book.RefusesGroup(EarlierAnswers.EntryOf(_order, query)));
        isRefused |= log.Earlier.FollowsOtherSites(_order);
        return isRefused || (log.Book.CheckedGroup == _group && _history.NewcomersTo(query) is not []);
    }

    private bool IsMarked(int party) => Change.Marks.ElementAtOrDefault(party) != 0;

    private Hash256 StatementOf(int party) =>
        Hash256.Of(
            Encoding.UTF8.GetBytes(
                $"site-change\n{_order.Run}\n{_group}\n{IsMarked(party)}\n{query.MinRows}\n"
                    + $"{Ask.IdOf(log.Earlier.Schema)}\n{query.Text}"
            )
        );

    /// <summary>The signatures of all parties, with zeros for the others'.</summary>
    private long[] Consent()
    {
        int self = _order.Participants.IndexOf(round.Node.Id);
        if (source.KeepsBook)
        {
            // The owner gets the requests for the set and for the question at once.
            bool isAdopted = log.Book.AdoptedGroup == _group;
            source.Consent.RequireSites(isAdopted ? null : _history.AdoptionRequest(query), RefusalAfterAdoption(self));
        }

        long[] words = new long[Change.Parties.Length * SiteChange.SignatureWords];
        log.SignatureOf(round.Node, StatementOf(self)).CopyTo(MemoryMarshal.AsBytes(words.AsSpan(self * SiteChange.SignatureWords)));
        return words;
    }

    /// <summary>The refusal that the question would meet if all sites had consented, or null. It leaves a request.</summary>
    private string? RefusalAfterAdoption(int self)
    {
        string? adopted = log.Book.CheckedGroup;
        log.Book.CheckedGroup = _group;
        log.Earlier.TestedByNewcomers = query.Text;
        try
        {
            // A site that finds itself among the newcomers has given the earlier answer too, under another key.
            if (IsMarked(self) && !_history.NewcomersTo(query).Contains(Change.Parties[self]))
            {
                log.Earlier.RequireSafeAlone(_order, query);
            }

            log.Check(_order, query, noisy);
            return null;
        }
        catch (NoAnswerException refusal)
        {
            return refusal.Message;
        }
        finally
        {
            log.Book.CheckedGroup = adopted;
            log.Earlier.TestedByNewcomers = null;
        }
    }

    private void RequireSignatures()
    {
        string[] newcomers = _history.NewcomersTo(query);
        foreach (var (index, party) in _order.Participants.Index())
        {
            bool isUntested = newcomers.Contains(Change.Parties[index]) && !IsMarked(index);
            if (isUntested || SignerAt(index) != party)
            {
                throw new NoAnswerException("the server has not shown every site's signed consent to the changed set of sites; ask again");
            }
        }
    }

    private NodeId? SignerAt(int party)
    {
        if (Change.Signatures.Length != Change.Parties.Length * SiteChange.SignatureWords)
        {
            return null;
        }

        var bytes = MemoryMarshal.AsBytes(Change.Signatures.AsSpan(party * SiteChange.SignatureWords));
        return round.Node.SignerOf(StatementOf(party), bytes[..IPartyNode.SignatureBytes]);
    }

    private void Adopt()
    {
        if (source.KeepsBook && log.Book.AdoptedGroup != _group)
        {
            var request = _history.AdoptionRequest(query);
            source.Consent.RequireSites(request, ofQuestion: null);
            source.Consent.RetireSitesExcept(request);
            ExactGroup.Enter(() => log.Book.Adopt(_group));
        }

        log.Earlier.TestedByNewcomers = query.Text;
    }
}
