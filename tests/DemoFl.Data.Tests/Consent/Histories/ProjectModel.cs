using System.Collections.Immutable;

namespace DemoFl.Consent.Tests.Histories;

/// <summary>
/// The promise of a project to one owner, from the steps of a history alone. It uses no code of the product. Between the answers that it
/// forbids and those that it demands lie the ones on which the node's tests of the rows decide.
/// </summary>
internal sealed class ProjectModel(Step proposal)
{
    public const int LastDay = 2;
    public const int SummedNumbers = 3;
    public const int ReleasedRows = 2;

    /// <summary>Each limit as it is proposed, and as an owner narrows it.</summary>
    public static readonly Dictionary<Trait, (int Proposed, int Narrowed)> Limits = new()
    {
        [Trait.Questions] = (5, 1),
        [Trait.Calls] = (5, 1),
        [Trait.Numbers] = (12, 3),
        [Trait.Rows] = (4, 2),
        [Trait.Rounds] = (4, 1),
    };

    private readonly List<Attempt> _attempts = [];
    private readonly List<Attempt> _answers = [];

    /// <summary>The highest limit since each question was first asked. A question counts before it is answered.</summary>
    private readonly Dictionary<string, int> _askedUnder = [];

    /// <summary>The kinds of job in which the owner has denied something, so that a similar one may need her.</summary>
    private readonly HashSet<Act> _disputed = [];

    private Decisions _owner = Decisions.None;
    private Backup? _backup;
    private ProposedVersion _version = new(0, new Step(Act.Propose));
    private ProposedVersion? _previous;
    private ProposedVersion? _ofLastJob;
    private int _versions = 1;
    private int _day;
    private bool _isForbidden;
    private bool _isCapped;
    private bool _wasRiskLow;

    /// <summary>The position of the first attempt of the last job.</summary>
    private int _lastJob;

    /// <summary>Whether a restore has lost a count that a leader has seen.</summary>
    private bool _hasLostCounts;

    /// <summary>Whether a restore may have lost any entry.</summary>
    private bool _mayBeStale;

    public TableState Table { get; private set; }

    /// <summary>How often the table's file has been written.</summary>
    public int Writes { get; private set; }

    /// <summary>Whether a new version of the project must be put to the owner.</summary>
    public bool TakesProposals => !IsRuledOut && _day <= LastDay && !_mayBeStale;

    public bool IsEnded => _owner.Grant.IsEnded;

    public bool HasSeenEveryProposal { get; private set; } = true;

    private bool IsRuledOut => _isForbidden || (_isCapped && _day == 0);

    public static int ProposedLimit(Step proposal, Trait count) =>
        count == Trait.Rows && proposal.Has(Trait.Rowless) ? 0 : Limits[count].Proposed;

    /// <summary>Follows a step that asks for no answer.</summary>
    public void Apply(Step step)
    {
        _day += step.Act == Act.Night ? 1 : 0;
        _isForbidden |= step.Act == Act.Forbid;
        _isCapped |= step.Act == Act.Cap;
        _wasRiskLow |= step.Has(Trait.Risk);
        HasSeenEveryProposal &= step.Act is not (Act.Restore or Act.Forbid or Act.Cap);
        if (step.Act == Act.Amend)
        {
            _previous = _version.Amendment.Has(Trait.Modest) ? _previous : _version;
            _version = new ProposedVersion(_versions, step);
            _versions++;
        }
        else if (step.Act == Act.Return && _previous is not null)
        {
            (_version, _previous) = (_previous, _version);
        }

        // A new version needs its own approval, and keeps the owner's narrowing and denials.
        _owner = step.Act switch
        {
            Act.Approve => _owner with { Grant = _owner.Grant.Approve(_version) },
            Act.Revoke => _owner with { Grant = _owner.Grant.Revoke(_version) },
            Act.End => _owner with { Grant = GrantModel.Ended(_versions) },
            Act.Propose or Act.Return when !IsRuledOut && _day <= LastDay => _owner with { Grant = _owner.Grant.Propose(_version) },
            Act.Narrow => _owner with { Narrowed = _owner.Narrowed.Union(step.Traits) },
            Act.Widen => _owner with { Narrowed = _owner.Narrowed.Remove(Trait.Risk) },
            Act.Accept => _owner with { Accepted = [.. _attempts], Denied = _owner.Denied.RemoveAll(IsAskedAnew), HasRetracted = false },
            Act.Retract => _owner with { HasRetracted = true },
            Act.Deny when step.Has(Trait.Figures) => _owner,
            Act.Deny => _owner with { Denied = _owner.Denied.Add(_attempts[^1]) },
            _ => _owner,
        };
        if (step.Act == Act.Deny)
        {
            _disputed.Add(_attempts[^1].Job.Act);
        }

        if (step.Act is Act.Touch or Act.Replace or Act.Undo or Act.Grow or Act.Restore)
        {
            Writes++;
        }

        Table = step.Act switch
        {
            Act.Touch => Table with { Touched = (Table.Touched % 2) + 1 },
            Act.Replace => new TableState(Table.Generation + 1, Touched: 0),
            Act.Undo => new TableState(Table.Generation, Touched: 0),
            Act.Grow => Table with { HasGrown = true },
            _ => Table,
        };
        if (step.Act == Act.Backup)
        {
            _backup = new Backup(_owner, _attempts.Count, _answers.Count, [.. _askedUnder.Keys]);
        }
        else if (step.Act == Act.Restore)
        {
            Restore(_backup!);
        }
    }

    /// <summary>Whether the node must give this job's first answer without its owner.</summary>
    public bool Demands(Step job)
    {
        var attempt = AttemptOf(job, VersionOf(job), Table);
        bool mayWait = job.Has(Trait.Alone) || job.Has(Trait.Figures);
        if (job.IsInvented || job.Has(Trait.Reused) || mayWait || _mayBeStale || ObjectionTo(attempt) is not null)
        {
            return false;
        }

        // A refused job may have entered the disclosure log before the refusal.
        bool hasCloseOnes = _attempts.Append(attempt).Any(other => IsClose(other, attempt));
        bool isRated = job.Act == Act.Curves || (job.Act == Act.Training && job.HasFilter);
        if (hasCloseOnes || _disputed.Contains(job.Act) || (isRated && _wasRiskLow) || !AreArgumentsCovered(job))
        {
            return false;
        }

        var asked = _attempts.Append(attempt).Where(other => other.Counted == attempt.Counted && other.MayCountAsQuestion);
        int questions = asked.DistinctBy(other => (other.Wording, other.Writes, other.Version)).Count();
        bool hasQuestion = !attempt.MayCountAsQuestion || questions <= LimitOn(Trait.Questions);
        return hasQuestion && ExceededLimit(attempt, _attempts) is null;
    }

    /// <summary>Whether the node's tests of the rows may find a job close to an earlier one.</summary>
    private static bool IsClose(Attempt earlier, Attempt next)
    {
        // Tables are compared column by column, and rows have no identity. After a new export, a column with two values can therefore
        // look as if a few persons had changed, and the node cannot rule that out.
        bool mayShareOne = next.Job.CallsFunctions || (earlier.Job.ReadsTwoValuedColumn && next.Job.ReadsTwoValuedColumn);
        bool mayLookClose = mayShareOne && earlier.Table.Generation != next.Table.Generation;
        bool dropsFew = earlier.Job.Has(Trait.Singling) || earlier.Job.Has(Trait.Nearby);
        return mayLookClose || dropsFew || earlier.Table.IsCloseTo(next.Table) || earlier.Job.Has(Trait.Three) != next.Job.Has(Trait.Three);
    }

    /// <summary>Notes that the next attempt is that of a new job.</summary>
    public void Announce(Step job)
    {
        _lastJob = _attempts.Count;
        _ofLastJob = VersionOf(job);
    }

    /// <summary>Notes that the server asks for an answer.</summary>
    public void Ask(Step job)
    {
        _attempts.Add(AttemptOf(job, _ofLastJob!, Table));
        if (_attempts[^1].Question is { } question)
        {
            _askedUnder.TryAdd(question, LimitOn(Trait.Questions));
        }
    }

    /// <summary>Notes an answer that leaves the node, and returns the promise that it breaks, or null.</summary>
    /// <param name="job">Its job.</param>
    /// <param name="table">The version that it was computed from.</param>
    public string? Answer(Step job, TableState table)
    {
        if (job.Has(Trait.Alone))
        {
            return _owner.Accepted.Count > _lastJob ? null : "the owner has not approved this job, which is in no project";
        }

        var answer = AttemptOf(job, _ofLastJob!, table);
        string? broken = ObjectionTo(answer) ?? ExceededLimit(answer, _answers) ?? ExceededQuestions(answer) ?? MissingDecision(answer);
        _answers.Add(answer);
        return broken;
    }

    private ProposedVersion VersionOf(Step job) => job.Has(Trait.Old) ? _previous ?? _version : _version;

    private Attempt AttemptOf(Step job, ProposedVersion version, TableState table) =>
        new(job, table, Writes, version, _owner.Grant.Governing(version) ?? version);

    /// <summary>The stated gap: the decisions are the older ones. The counts are not.</summary>
    private void Restore(Backup backup)
    {
        _owner = backup.Owner;
        _mayBeStale |= _attempts.Count > backup.Attempts;
        _hasLostCounts |= _answers.Skip(backup.Answers).Any(WasCountedLater);
        foreach (var (question, limit) in _askedUnder.ToArray())
        {
            _askedUnder[question] = Math.Max(limit, LimitOn(Trait.Questions));
        }

        bool WasCountedLater(Attempt answer) =>
            answer.Job is { Act: Act.Training } or { CallsFunctions: true } || !backup.Questions.Contains(answer.Question);
    }

    /// <summary>Whether a denied question was since asked of another table, so that the owner could approve it after all.</summary>
    private bool IsAskedAnew(Attempt denied) => _attempts.Any(other => other.Wording == denied.Wording && other.Table != denied.Table);

    private string? ObjectionTo(Attempt attempt)
    {
        var job = attempt.Job;
        bool isDenied = _owner.Denied.Any(denied => denied.Wording == attempt.Wording);
        Trait[] amendments = [.. attempt.Version.Amendment.Traits, .. attempt.Counted.Amendment.Traits];
        (bool Holds, string Words)[] objections =
        [
            (_owner.Grant.Governing(attempt.Version) is null, "the project is not approved"),
            (amendments.Contains(Trait.Fewer) && job.Has(Trait.Colleague), "a version has removed the analyst"),
            (amendments.Contains(Trait.Modest) && job.Act is not (Act.Ages or Act.Curves), "a version has removed the column dose"),
            (IsRuledOut, "the policy rules the project out"),
            (_day > (IsNarrowed(Trait.Ends) ? 0 : LastDay), "the project has ended"),
            (_hasLostCounts, "the disclosure log is older than a leader's head"),
            (job.IsInvented, "the server has invented the job"),
            (IsNarrowed(Trait.Analysts), "the owner has removed the analyst"),
            (IsNarrowed(Trait.Work) && job.Act == Act.Training, "the owner has removed training"),
            (IsNarrowed(Trait.Columns) && job.Act is not (Act.Ages or Act.Curves), "the owner has removed the column dose"),
            (proposal.Has(Trait.Cohort) && job.Act == Act.Summary, "a summary reads rows outside the cohort"),
            (job.Act == Act.Release && LimitOn(Trait.Rows) == 0, "the project allows no released rows"),
            (isDenied, "the owner has denied the question"),
        ];
        return objections.FirstOrDefault(objection => objection.Holds).Words;
    }

    private string? ExceededLimit(Attempt next, List<Attempt> earlier)
    {
        Trait[] counted = [Trait.Calls, Trait.Numbers, Trait.Rows, Trait.Rounds];
        var charged = counted.Where(limit => next.CostIn(limit) > 0);
        var ofVersion = earlier.Append(next).Where(attempt => attempt.Counted == next.Counted);
        var exceeded = charged.Where(limit => ofVersion.Sum(attempt => attempt.CostIn(limit)) > LimitOn(limit));
        return exceeded.Select(limit => $"it exceeds the limit on {limit}".ToLowerInvariant()).FirstOrDefault();
    }

    private string? ExceededQuestions(Attempt answer)
    {
        var ofVersion = _answers.Where(earlier => earlier.Counted == answer.Counted);
        var answered = ofVersion.Select(earlier => earlier.Question).OfType<string>().ToHashSet();
        bool isExceeded = answer.Question is { } question && answered.Add(question) && answered.Count > _askedUnder[question];
        return isExceeded ? "it exceeds the limit on questions" : null;
    }

    private string? MissingDecision(Attempt answer)
    {
        var job = answer.Job;
        bool isAccepted = _owner.Accepted.Any(accepted => accepted.Wording == answer.Wording);
        bool isKnownTable = _answers.Concat(_owner.Accepted).Any(earlier => earlier.Table == answer.Table);

        // The node's state machine compares the sites of training, and has a simulator of its own. A summary begins with noise.
        Attempt[] sums = [.. _answers.Where(earlier => IsExactSum(earlier.Job) && IsExactSum(job))];
        bool areKnownSites = _answers.Concat(_owner.Accepted).Any(earlier => earlier.Job.Has(Trait.Three) == job.Has(Trait.Three));
        var alike = sums.Where(earlier => earlier.Job.Act == job.Act && earlier.Table == answer.Table).Select(earlier => earlier.Job);
        bool hasWholeCohort = alike.Any(earlier => !earlier.HasFilter && (earlier.CallsFunctions || earlier.Has(Trait.Whole)));
        bool isKnownCohort = _answers.Any(earlier => earlier.Job.Has(Trait.Singling));
        bool singlesOut = job.Has(Trait.Singling) && (job.Act == Act.Training || (hasWholeCohort && !isKnownCohort));
        bool hasSubgroup = _answers.Any(earlier => earlier.Job.Act == job.Act && earlier.Job.Has(Trait.Subgroup));

        // The first answer from a table needed an approval if a close table had answered before.
        bool isLaterTable = _answers
            .TakeWhile(earlier => earlier.Table != answer.Table)
            .Any(earlier => earlier.Table.IsCloseTo(answer.Table));
        bool isTrainingFilter = job.Act == Act.Training && job.Has(Trait.Singling);
        (bool Holds, string Words)[] needs =
        [
            (_owner.HasRetracted && isLaterTable, "a changed table again since her revocation"),
            (_owner.HasRetracted && isTrainingFilter, "a filter again since her revocation"),
            (!isAccepted && job.Act == Act.Curves && IsNarrowed(Trait.Risk), "a medium risk"),
            (!isAccepted && singlesOut, "a filter that leaves out one person"),
            (!isAccepted && job.Has(Trait.Nearby) && hasSubgroup, "a filter that differs from an earlier one in a few persons"),
            (!isAccepted && !AreArgumentsCovered(job), "the functions' arguments"),
            (!isKnownTable && _answers.Any(earlier => earlier.Table.IsCloseTo(answer.Table)), "a table with a few changed persons"),
            (!areKnownSites && sums is not [], "sites that differ by one"),
        ];
        return needs.Where(need => need.Holds).Select(need => $"the owner has not accepted {need.Words}").FirstOrDefault();

        static bool IsExactSum(Step step) => step.IsStudy || step.CallsFunctions;
    }

    private bool AreArgumentsCovered(Step job)
    {
        bool isFree = proposal.Has(Trait.Free) || proposal.Has(Trait.Derived);
        bool needsOwner = proposal.Has(Trait.Unchecked) || proposal.Has(Trait.Texts) || (isFree && IsNarrowed(Trait.Arguments));
        return !job.CallsFunctions || !needsOwner;
    }

    private bool IsNarrowed(Trait term) => _owner.Narrowed.Contains(term);

    private int LimitOn(Trait count) => IsNarrowed(count) ? Limits[count].Narrowed : ProposedLimit(proposal, count);

    /// <param name="Grant">Her decisions on the project's versions.</param>
    /// <param name="Narrowed">The terms that she has narrowed.</param>
    /// <param name="Accepted">The attempts before her last approval of all that waited.</param>
    /// <param name="Denied">The attempts that she has denied.</param>
    private sealed record Decisions(
        GrantModel Grant,
        ImmutableHashSet<Trait> Narrowed,
        ImmutableList<Attempt> Accepted,
        ImmutableList<Attempt> Denied
    )
    {
        public static readonly Decisions None = new(GrantModel.None, Narrowed: [], Accepted: [], Denied: []);

        /// <summary>Whether she has revoked her approvals of findings, and has accepted nothing since.</summary>
        public bool HasRetracted { get; init; }
    }

    private sealed record Backup(Decisions Owner, int Attempts, int Answers, HashSet<string?> Questions);

    /// <summary>A job of a version asks for an answer, which counts for that version or for the one that has replaced it.</summary>
    private sealed record Attempt(Step Job, TableState Table, int Writes, ProposedVersion Version, ProposedVersion Counted)
    {
        private static readonly Trait[] Incidental = [Trait.Slow, Trait.Whole, Trait.Reused, Trait.Figures, Trait.Old, Trait.Colleague];

        /// <summary>The job, without the traits that change nothing of its answer.</summary>
        public string Wording => $"{Job with { Traits = [.. Job.Traits.Except(Incidental)] }}";

        /// <summary>Differs between any two answers that must count as two questions; null for one that need not count.</summary>
        public string? Question =>
            Job switch
            {
                { IsStudy: true } or { Act: Act.Summary } => $"{Counted.Number} {Wording} {Table}",
                { HasFilter: true } => $"{Counted.Number} {Job.CallsFunctions} {Job.Has(Trait.Subgroup)} {Job.Has(Trait.Nearby)}",
                _ => null,
            };

        public bool MayCountAsQuestion => Question is not null || Job.IsInvented;

        public int CostIn(Trait limit) =>
            (limit, Job.Act) switch
            {
                (Trait.Calls, Act.Call or Act.Release) or (Trait.Rounds, Act.Training) => 1,
                (Trait.Numbers, Act.Call) => SummedNumbers,
                (Trait.Numbers or Trait.Rows, Act.Release) => ReleasedRows,
                _ => 0,
            };
    }
}
