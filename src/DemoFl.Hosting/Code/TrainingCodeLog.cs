using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Hosting.Nodes;
using DemoFl.JobCode;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node.Owner;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.V1;

namespace DemoFl.Hosting.Code;

/// <summary>
/// Passes each table that a job's training code gets through the disclosure log. The code's approval covers any version of the table, so
/// a close cohort has a request of its own. A job with noise is exempt. Thread-safe.
/// </summary>
internal sealed class TrainingCodeLog(NodeHost host, JobOffer offer, CodeTable terms, Func<OwnerTableSource?> sitePlace)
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
            Require(answers, request, place.Approvals);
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
    private static void Require(CodeAnswers answers, OwnerRequest request, Approvals approvals)
    {
        try
        {
            answers.Require(request);
        }
        catch (NoAnswerException refusal)
        {
            bool isDenied = approvals.StateOf(request.Id) == RequestState.Denied;
            var holdup = isDenied
                ? new Holdup(DenialNote.AddTo("its owner has denied the job", approvals.NoteOf(request)))
                : new Holdup("it waits for its owner's approval", HoldKind.Approval);
            var state = isDenied ? RequestState.Denied : RequestState.Pending;
            holdup = holdup with { IsLifted = () => JobConsent.HasChanged(approvals, request, state) };
            throw new CodeException(holdup.Told, refusal.Message) { Holdup = holdup };
        }
    }

    private CodeAnswers AnswersOn(Admitted table) => new(table.Place, Text, table.Cohort, host.MinRows);

    private sealed record Admitted(OwnerTableSource Place, CohortSketch Cohort, string Persons);
}
