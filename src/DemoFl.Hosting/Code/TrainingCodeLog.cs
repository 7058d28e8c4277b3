using DemoFl.Analytics.Disclosure;
using DemoFl.Hosting.Nodes;
using DemoFl.JobCode;
using DemoFl.Jobs;
using DemoFl.Learning;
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
    private Cohort? _cohort;

    /// <summary>Whether that table is in the log.</summary>
    private bool _isEntered;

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
        var cohort = new Cohort(place, table.Sketch.Value, table.Share);
        var answers = AnswersOn(cohort);
        if (answers.RequestBeyond(told: [], cohort.Persons) is { } request)
        {
            Require(answers, request, place.Approvals);
        }

        new AskedQuestion(_run, place.Author, Text, terms.Schema).AppendTo(place.Book);
        _cohort = cohort;
        _isEntered = false;
        Enter();
    }

    /// <summary>Compares the table again before its first update leaves, because other jobs may have been answered meanwhile.</summary>
    /// <exception cref="NoAnswerException">The owner's approval is missing.</exception>
    public void RequireStillAdmitted()
    {
        using var scope = _gate.EnterScope();
        if (_cohort is null || _isEntered)
        {
            return;
        }

        var answers = AnswersOn(_cohort);
        if (answers.RequestBeyond(told: [], _cohort.Persons) is { } request)
        {
            answers.Require(request);
        }
    }

    /// <summary>Logs the table with the job's sites, unless either is still unknown.</summary>
    public void Enter()
    {
        using var scope = _gate.EnterScope();
        if (_cohort is not null && new EarlierSets(_cohort.Place).Jobs.LastOrDefault(job => job.Run == _run) is { } own)
        {
            AnswersOn(_cohort).Enter(_run, own.Sites);
            _isEntered = true;
        }
    }

    private CodeAnswers AnswersOn(Cohort cohort) => new(cohort.Place, Text, cohort.Sketch, host.MinRows);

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

    private sealed record Cohort(OwnerTableSource Place, CohortSketch Sketch, string Persons);
}
