using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Migration;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Studies;

/// <summary>The party's side of <see cref="StudyRun"/>. Reads the dataset once per question, and logs before it answers.</summary>
/// <param name="source">The party's dataset.</param>
/// <param name="minRows">The owner's minimum row count.</param>
internal sealed class StudyParty(Func<OwnerTableSource> source, int minRows) : IPartySubject
{
    /// <summary>Guards the fields that change. An aborted round may still be computing when the next one begins.</summary>
    private readonly Lock _turn = new();

    /// <summary>Answers the rounds after the pooled result, in which sites release their own figures.</summary>
    private readonly SiteReleaseParty _release = new();

    /// <summary>Salts the digests of a dataset without a disclosure log, so that a table that is read again has the same ones.</summary>
    private readonly OwnerBook _transientLog = OwnerBook.Transient();

    /// <summary>The table as it was read for the current question; null before that, and after <see cref="CloseTable"/>.</summary>
    private Snapshot? _snapshot;

    /// <summary>The question that the party has last summed, and the digest of its data. It outlives the snapshot.</summary>
    private (StudyQuestion Question, ulong Digest)? _summed;

    /// <summary>Whether the caller has checked that its questions are those of an approved plan.</summary>
    public bool IsForPlan { get; init; }

    /// <summary>Throws unless the plan's approval has told the owner that an estimate may be the site's own.</summary>
    public Action? RequireOwnEstimates { get; init; }

    /// <summary>Throws unless the owner accepts the figures with these keys, to which too few other sites contribute.</summary>
    public Action<string[]>? RequireFewSites { get; init; }

    /// <summary>Whether the plan's approval has told the owner of cohort flows; null outside a plan.</summary>
    public Func<bool>? MayCountFlows { get; init; }

    /// <summary>Runs the trained model of a validation.</summary>
    public ModelRunner? Runner { get; init; }

    /// <summary>The site's name, and its policy on figures of single sites.</summary>
    public SiteOwner Owner { get; init; } = new("");

    public string? Objection(RoundOrder order) => order.RingBits == 64 ? null : $"a query needs the 64-bit ring, not {order.RingBits} bits";

    public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        var bytes = await content.BytesAsync(cancellation);
        var state = StudyState.In(bytes);
        var change = state.Sums is [] ? SiteChangeRound.Of(order, content, bytes) : null;
        return await InTurnAsync(order, state, AnswerReplay);

        PartyAnswer AnswerReplay(StudyReplay replay)
        {
            if (replay.Findings is { } findings && state.BySite is not null)
            {
                var self = ((INodeContent)content).Node.Id;
                return AnswerBySite((SubjectOrder)order, self, findings, cancellation);
            }

            return Answer(change?.DryRun ?? (SubjectOrder)order, replay, change, cancellation);
        }
    }

    /// <summary>Answers a pooled round of a state that the caller has derived, as for a question of a plan.</summary>
    public Task<PartyAnswer> AnswerAsync(RoundOrder order, StudyState state, CancellationToken cancellation) =>
        InTurnAsync(order, state, replay => Answer((SubjectOrder)order, replay, change: null, cancellation));

    /// <summary>The site's own figures of an answered question; null unless they are of the data that this party has summed.</summary>
    public OwnPart? OwnPartOf(SubjectOrder order, StudyFindings findings, CancellationToken cancellation)
    {
        var study = findings.Study;
        lock (_turn)
        {
            if (_summed is not { } summed || summed.Question != study.State.Question)
            {
                return null;
            }

            var (log, selection) = SelectRows(order, study, cancellation);
            if (selection.Digest != summed.Digest)
            {
                return null;
            }

            log.Steps.Enter(order, selection.Query, study);
            var own = findings.BySite!.At(study, selection.Rows);
            own = own with { Objection = own.Objection ?? log.Earlier.ObjectionToOwnFigures(order, selection.Query) };
            return new OwnPart(own, log.RecorderOfOwnFigures(order, selection.Query));
        }
    }

    /// <summary>Frees the table. It is read again if it is needed.</summary>
    public void CloseTable()
    {
        lock (_turn)
        {
            _snapshot = null;
        }
    }

    public void Committed(RoundOrder order, int parties, RoundTotals totals) { }

    private static StudyReplay Replay(StudyState state)
    {
        try
        {
            return StudyReplay.Run(state);
        }
        catch (FormatException invalid)
        {
            throw new NoAnswerException(invalid.Message, invalid);
        }
    }

    /// <summary>The gate has checked only the request.</summary>
    private static NoAnswerException Contradiction(SubjectOrder order) =>
        new($"the round request for {order.Terms.Subject} contradicts its question");

    /// <summary>Replays a state and answers it, on a thread of its own, after any earlier round has ended.</summary>
    private Task<PartyAnswer> InTurnAsync(RoundOrder order, StudyState state, Func<StudyReplay, PartyAnswer> answer) =>
        HeavyWork.OnThreadOfItsOwn(() =>
        {
            lock (_turn)
            {
                var question = state.Question;
                return TableAdmission.LoggingRefusal(source, order.Run, $"{question}", question.Schema, ReplayAndAnswer);
            }

            PartyAnswer ReplayAndAnswer() => answer(Replay(state));
        });

    /// <summary>
    /// Answers the round that the replay has stopped at. At level strict, a node's first dry run also serves a <see cref="SiteChange"/>.
    /// In every other round, <paramref name="change"/> is null.
    /// </summary>
    private PartyAnswer Answer(SubjectOrder order, StudyReplay replay, SiteChangeRound? change, CancellationToken cancellation)
    {
        var study = replay.Study;
        var question = study.State.Question;
        var round = replay.Next ?? throw new NoAnswerException(replay.Refusal ?? "the question has been answered");
        bool isFirst = study.State.Sums is [];
        if (order.Length != round.Words)
        {
            throw Contradiction(order);
        }

        if (isFirst && !IsForPlan && change is null or { Change.Stage: SiteChangeStage.DryRun })
        {
            SmallTable.Decline(source(), study.Analysis.Schema, Math.Max(question.MinRows, minRows), cancellation);
        }

        var (log, selection) = SelectRows(order, study, cancellation);
        var rows = selection.Rows;
        if (change is not null)
        {
            var query = selection.Query with { HasBins = study.Analysis is SurvivalAnalysis };
            return log.Begin(change, query, selection.Digest);
        }

        // The first round sends zeros.
        if (!isFirst)
        {
            var entry = selection.Query;
            log.Steps.Enter(order, entry, study);
            log.Edges.Enter(order, entry, study, log);
            rows.LoggedEdges = () => log.Edges.EdgesFor(entry, study);
            _release.NotePooled(order);
            _summed = (question, selection.Digest);
        }

        if (!isFirst && question.IsStrict)
        {
            AbsentSite.Require(source(), order, study, selection);
        }

        if (round.ShowsOwnEstimate)
        {
            RequireOwnEstimates?.Invoke();
        }

        if (round.SparseFigures?.Invoke(rows) is [_, ..] covers)
        {
            RequireFewSites?.Invoke(covers);
        }

        if (round.WithoutConsent is { } withheld && MayCountFlows?.Invoke() == false)
        {
            round = withheld;
        }

        if (round.CountedSets is { } setsOf)
        {
            var query = selection.Query with { Subsets = [.. setsOf(rows)] };
            selection = selection with { Query = query };
        }

        if (round.OwnFinding?.Invoke(rows) is { } finding)
        {
            var inQuestion = finding with { Subject = $"{question}", Text = $"in '{question}', {finding.Text}" };
            DiagnosticSink.Report(inQuestion.Within(source().Path));
        }

        if (round.OwnFigures is not { } ownFigures)
        {
            return selection.Answer(order, round, log, cancellation);
        }

        var blank = selection.Answer(order, StudyRound.DryRun, log, cancellation);
        var figures = ownFigures.At(study, rows);
        OwnFigures.Deliver(order.Run, ownFigures.Sheet, figures, Owner.Of(source()));
        return blank;
    }

    private PartyAnswer AnswerBySite(SubjectOrder order, NodeId self, StudyFindings findings, CancellationToken cancellation)
    {
        var state = findings.Study.State;
        var sheets = StudySheets.Of(findings);
        if (sheets is [] || OwnPartOf(order, findings, cancellation) is not { } part)
        {
            return SiteReleaseParty.Unable(order, self, state.BySite!, sheets, Owner);
        }

        var query = _snapshot!.Selection!.Query;
        string terms = $"question: {FirstStates.Of(state.Question).Hash}\nsites: {ExactGroup.Of(order)}\n";
        string[] columns = [.. query.Fields.Select(query.Table.NameOf)];
        var persons = DisclosurePreview.PersonsIn(query.Table, query.Rows);
        var request = SiteOwner.RequestOf(terms, query.Text, persons, columns) with { Version = query.Version };
        var offer = new SiteOffer(Owner.Of(source()), request, [part.Figures], _ => part.Record());
        return _release.Answer(order, self, state.BySite!, sheets, offer);
    }

    /// <summary>The site's rows for a round, once its request is known to fit the question.</summary>
    private (QueryLog Log, RowSelection Selection) SelectRows(SubjectOrder order, Study study, CancellationToken cancellation)
    {
        var question = study.State.Question;
        if (order.Terms.Subject != question.Subject)
        {
            throw Contradiction(order);
        }

        if (question.IsApproved && (question.IsStrict || !IsForPlan))
        {
            throw new NoAnswerException("the question claims to be approved, and is not part of a plan");
        }

        // The first round fixes the parties, and every later one must have them all.
        string[] parties = study.State.Sums is [] ? QueryLevels.PartiesOf(order) : study.State.Parties;
        ExactGroup.Require(order, parties, question.MinRows, minRows);

        var snapshot = _snapshot?.Question == question ? _snapshot : ReadTable(order, study, cancellation);
        if (snapshot.Selection is null)
        {
            SiteValueCheck.Require(study, snapshot.Table);
        }

        var log = snapshot.Log;
        var selection = study.Analysis.Select(study, snapshot.Table, log, order, snapshot.Selection);
        selection = selection with { Query = WithWeights(selection.Query, study, snapshot.Selection?.Query) };
        _snapshot = snapshot with { Selection = selection };

        var rows = selection.Rows;
        study.SiteVariables.SupplyTo(rows);
        rows.Runner = Runner;
        log.Earlier.Cancellation = cancellation;
        rows.Cancellation = cancellation;
        return (log, selection);
    }

    /// <summary>Completes a round's entry in the disclosure log with the weight vectors for the linear test.</summary>
    private static TableQuery WithWeights(TableQuery query, Study study, TableQuery? previous)
    {
        var question = study.State.Question;
        var weights = query.Weights;
        if (study.LoggedWeights.AreDeclared)
        {
            weights ??= study.LoggedWeights.ToEntry();
        }
        else if (question.IsStrict)
        {
            // Sites skip rows that a logged question isolates, so its weights are logged only once they have passed the pooled test.
            weights = null;
        }

        var provisional = previous?.Provisional;
        if (provisional is null)
        {
            // The vectors as the question states them, before any categories are merged.
            var unanswered = Study.Of(StudyState.Of(question));
            provisional = unanswered.LoggedWeights.ToEntry() with { Name = query.Text };
        }

        return query with
        {
            Weights = weights,
            Provisional = provisional,
            IsApproved = question.IsApproved,
        };
    }

    /// <summary>Reads the question's columns. At level strict, the owner must first have approved any filter or derived column.</summary>
    private Snapshot ReadTable(RoundOrder order, Study study, CancellationToken cancellation)
    {
        var dataset = source();
        var question = study.State.Question;
        var log = new QueryLog(dataset, _transientLog);
        if (question.IsStrict && Cohort.TermsOf(question) is { } terms)
        {
            dataset.Consent.RequireCohort(terms, request => RequestRatings.WithRating(request, dataset, question, cancellation));
        }

        var table = log.Read(order, $"{question}", study.Analysis.Schema, study.Cohort.Fields, cancellation);
        return new Snapshot(question, log, table, Selection: null);
    }

    /// <param name="Figures">A site's own figures.</param>
    /// <param name="Record">See <see cref="QueryLog.RecorderOfOwnFigures"/>.</param>
    public sealed record OwnPart(OwnSheet Figures, Func<OwnerBook?> Record);

    /// <summary>All rounds of a question see the same rows, even if the file changes. The selection is that of the last round.</summary>
    private sealed record Snapshot(StudyQuestion Question, QueryLog Log, OwnerTable Table, RowSelection? Selection);
}
