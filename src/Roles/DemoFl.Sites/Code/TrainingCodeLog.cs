using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.JobCode;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node.Owner;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.V1;

namespace DemoFl.Sites;

/// <summary>
/// Passes each table that a job's training code gets through the disclosure log. The code's approval covers any version of the table, so
/// a close cohort has a request of its own. A job with noise is exempt. Thread-safe.
/// </summary>
internal sealed class TrainingCodeLog(SiteSettings host, JobOffer offer, CodeTable terms, Func<OwnerTableSource?> sitePlace)
{
    private readonly Lock _gate = new();
    private readonly string _run = $"{offer.Run}";

    /// <summary>The table that was read last; null before that, and if the job is not logged.</summary>
    private Admitted? _table;

    /// <summary>The sites with which that table is logged; null until it is.</summary>
    private string[]? _entered;

    private string Text => $"{CodeEntries.Training} {offer.Terms.CodeSha256[..12]}" + (terms.Where is null ? "" : $" where {terms.Where}");

    /// <summary>Returns if the code may get this table. It is read anew whenever the code starts.</summary>
    /// <exception cref="CodeException">The owner's approval is missing.</exception>
    public void Admit(HandedTable table)
    {
        if (!host.KeepsBook || offer.Terms.Noise is not null || sitePlace() is not { } place)
        {
            return;
        }

        using var scope = _gate.EnterScope();
        var admitted = new Admitted(place, table.Sketch.Value, table.Share);
        var answers = AnswersOn(admitted);
        if (answers.RequestBeyond(told: [], admitted.Persons) is { } request)
        {
            Require(place, request);
        }

        new AskedQuestion(_run, place.Author, Text, terms.Schema).AppendTo(place.Book);
        _table = admitted;
        _entered = null;
    }

    /// <summary>Returns if the code may answer. Other jobs can be answered between its start and its first vector.</summary>
    /// <exception cref="NoAnswerException">The owner's approval is missing.</exception>
    public void CompareAgain()
    {
        using var scope = _gate.EnterScope();
        if (_table is null || _entered is not null)
        {
            return;
        }

        var answers = AnswersOn(_table);
        if (answers.RequestBeyond(told: [], _table.Persons) is { } request)
        {
            answers.Require(request);
        }
    }

    /// <summary>Logs the table with the job's recorded sites, or with none. Repeating that changes nothing.</summary>
    /// <exception cref="RecordException">The log cannot be written, so no vector may leave.</exception>
    public void Enter()
    {
        using var scope = _gate.EnterScope();
        if (_table is null)
        {
            return;
        }

        try
        {
            string[] sites = new EarlierSets(_table.Place).Jobs.LastOrDefault(job => job.Run == _run)?.Sites ?? [];
            if (_entered?.SequenceEqual(sites) != true)
            {
                AnswersOn(_table).Enter(_run, sites);
                _entered = sites;
            }
        }
        catch (Exception e) when (e is InvalidDataException or BookRefusalException || RecordException.IsDenial(e))
        {
            throw SiteRecord.Unusable(_table.Place.Book, e);
        }
    }

    /// <summary>The server hears only that the party waits or is denied.</summary>
    private static void Require(OwnerTableSource place, Ask ask)
    {
        var verdict = place.Gate.Decide(new Section(place.Place, place.Gate.Stamped(ask)));
        if (verdict.Blocking is not { } objection)
        {
            return;
        }

        var holdup = objection.IsDenial
            ? new Holdup(objection.WithNote("its owner has denied the job"))
            : new Holdup("it waits for its owner's approval", HoldKind.Approval);
        string reason = objection.IsDenial ? holdup.Told : $"the job needs a further approval; {ask.HowToApprove}";
        throw new CodeException(holdup.Told, reason) { Holdup = holdup with { IsLifted = verdict.IsOutdated } };
    }

    private CodeAnswers AnswersOn(Admitted table) => new(table.Place, Text, table.Cohort, host.MinRows);

    private sealed record Admitted(OwnerTableSource Place, CohortSketch Cohort, string Persons);
}
