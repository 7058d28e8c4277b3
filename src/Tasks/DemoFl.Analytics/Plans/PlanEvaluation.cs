using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics.Plans;

/// <summary>A plan's questions on one owner's table. One that cannot be read must not hide what the others reveal.</summary>
internal sealed class PlanEvaluation
{
    /// <summary>Minimum counts are tested in a question's first rounds. The later ones fit its model, which depends on all sites.</summary>
    private const int RehearsedRounds = 12;

    private readonly StudyPlan _plan;
    private readonly PlannedQuestion[] _questions;
    private readonly DisclosurePreview? _preview;

    /// <param name="offer">The plan.</param>
    /// <param name="version">The table's version for it.</param>
    /// <param name="source">The dataset.</param>
    /// <param name="skipsAnswered">Whether to leave out the questions that have been answered, which reveal nothing new.</param>
    /// <param name="cancellation">Ends the work.</param>
    public PlanEvaluation(
        PlanOffer offer,
        TableVersion version,
        OwnerTableSource source,
        bool skipsAnswered,
        CancellationToken cancellation
    )
    {
        _plan = offer.Plan;
        _questions = [.. offer.Own.Where(IsReadable)];
        Unreadable = offer.Own.Count() - _questions.Length;
        DisclosureFinding[] ofSites = [];
        DisclosureFinding[] alone = [];
        bool hasAnswered = false;
        try
        {
            ofSites = ChangedSites(offer, source);
            var answered = WeightLog.Read(source).Where(entry => entry.Schema == _plan.Schema).Select(entry => entry.Name).ToHashSet();
            var open = Array.FindAll(_questions, question => !answered.Contains($"{_plan.QuestionOf(question)}"));
            hasAnswered = open.Length < _questions.Length;
            _questions = skipsAnswered ? open : _questions;
            _preview = _questions is []
                ? null
                : new DisclosurePreview(source, _questions.Select(q => (q.Name, _plan.QuestionOf(q))), cancellation);
            Findings = _preview is null ? [] : [.. _preview.Findings(), .. OwnBaselines(_preview, source)];
            alone = skipsAnswered ? [] : _preview?.FindingsAlone() ?? [];
        }
        catch (Exception e) when (DisclosurePreview.IsFailure(e))
        {
            Findings = [DisclosurePreview.Untested(e)];
        }

        Findings = [.. Findings, .. ofSites, .. PlanWords.SiteDifferences(offer), .. PlanWords.OwnEstimates(offer), .. OwnGroups()];
        Unanswered = hasAnswered ? null : Findings;
        Findings = [.. Findings, .. alone];

        bool IsReadable(PlannedQuestion question) =>
            version.Problems is []
            || TableVersion.Of(offer with { Plan = offer.Plan with { Questions = [question] } }, source, cancellation).Problems is [];
    }

    public DisclosureFinding[] Findings { get; }

    /// <summary>The findings that an evaluation which skips answered questions would have; null if there is such a question.</summary>
    public DisclosureFinding[]? Unanswered { get; }

    /// <summary>The number of questions that the table does not fit.</summary>
    public int Unreadable { get; }

    public string Persons => _preview?.Persons ?? DisclosurePreview.Uncounted;

    public string[] Columns => _preview?.Columns ?? [];

    /// <summary>A line for each question that would fail if every site had this site's rows. No supplied model is run.</summary>
    public string[] LikelyFailures() =>
        [
            .. from question in _questions
            where _preview is not null && question.Keys.Fitted is null
            let failure = Rehearse(question, _preview!)
            where failure is not null
            select $"'{question.Name}': {failure}.",
        ];

    private static DisclosureFinding[] ChangedSites(PlanOffer offer, OwnerTableSource source)
    {
        // A project's owner is asked only about the set that has settled, which is compared before the first question.
        if (offer is { IsSettling: true, Plan.Project: not null })
        {
            return [];
        }

        var earlier = new EarlierSets(source, offer);
        var asked = offer.Own.Where(question => !offer.Plan.HasTooFewSites(question));
        var findings = asked.Select(question => earlier.FindingFor(question.Name, question.Sites, offer.Plan.MinSites));
        return [.. findings.OfType<DisclosureFinding>()];
    }

    /// <summary>Whether a site's rows all lie in one of the groups that a question compares.</summary>
    private static bool HasOneGroup(Study study, StudyRows rows) =>
        study.Analysis.Compared.Any(variable => variable.HasLevels && rows[variable].Distinct().Count() == 1);

    private IEnumerable<DisclosureFinding> OwnBaselines(DisclosurePreview preview, OwnerTableSource source)
    {
        List<BaselineUse>? uses = null;
        foreach (var question in _questions.Where(question => question.Keys.At is not null))
        {
            var study = Study.Of(StudyState.Of(_plan.QuestionOf(question)));
            var rows = preview.RowsOf(study);
            var use = BaselineUse.Of(study, rows.Table, rows.Count)!;
            uses ??= [.. new EdgeLog(source).Risks()];
            int sites = Math.Max(question.Sites.Length, _plan.MinSites);
            if (use.FindingOf(question.Name, (CoxAnalysis)study.Analysis, sites, uses) is { } found)
            {
                yield return found;
            }

            uses.Add(use);
        }
    }

    private IEnumerable<DisclosureFinding> OwnGroups()
    {
        foreach (var question in _questions)
        {
            var study = Study.Of(StudyState.Of(_plan.QuestionOf(question)));
            if (question.Keys.HazardRatio || (_preview is not null && HasOneGroup(study, _preview.RowsOf(study))))
            {
                yield return new DisclosureFinding(FindingKind.OwnGroup, [$"'{question.Name}'"], []);
            }
        }
    }

    private string? Rehearse(PlannedQuestion question, DisclosurePreview preview)
    {
        var state = PlanState.Of(_plan) with { Parties = _plan.Sites };
        try
        {
            var replay = StudyReplay.Run(state.StateOf(question, []));
            if (replay.Study.Analysis.CountsOwnRows || question.Sites is [])
            {
                return null;
            }

            var rows = preview.RowsOf(replay.Study);
            if (question.Keys is { HazardRatio: true } or { Propensity: not null } && HasOneGroup(replay.Study, rows))
            {
                // With external controls, the other sites are meant to differ.
                return null;
            }

            if (replay.Study.Analysis.Imputation?.Columns.Any(column => Array.TrueForAll(rows[column.Values], double.IsNaN)) == true)
            {
                // The other sites are meant to have that column.
                return null;
            }

            while (replay.Next is { } round && replay.State.Sums.Length < RehearsedRounds)
            {
                replay.Study.SiteVariables.SupplyTo(rows);
                long[] words = round.Answer(rows);
                if (round.SignalsPersons)
                {
                    words[0] = PersonSignal.AddTo(words[0], rows.Table);
                }

                long[] sum = Array.ConvertAll(words, word => unchecked(word * question.Sites.Length));
                replay = StudyReplay.Run(state.StateOf(question, replay.SumsAfter(sum)));
            }

            return replay.Refusal;
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            // No value in the rows may keep the request from being filed, because the server would see that.
            return e.Message.TrimEnd('.');
        }
    }
}
