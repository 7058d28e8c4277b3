namespace DemoFl.Protocol;

/// <summary>How leaders come about (DESIGN section 7).</summary>
internal enum ElectionMode
{
    /// <summary>DemoFL: the first N_l self-recommendations after a random wait.</summary>
    First = 1,

    /// <summary>SOFL: a random draw by the coordinator.</summary>
    Appointed = 2,

    /// <summary>Among institutions: every node votes for the self-recommendations that it hears first, and the most-voted win (DESIGN section 8).</summary>
    Voted = 3,
}

/// <summary>What becomes of a round that loses a leader (DESIGN section 7).</summary>
internal enum LossPolicy
{
    /// <summary>The slot is filled anew and the parties reseal to its holder; at most one slot a round.</summary>
    Reseal = 1,

    /// <summary>The round is given up; the next one opens under new leaders.</summary>
    Abort = 2,
}

/// <summary>A run's response to a party that is lost or joins. Two sums that differ by one party reveal that party's part.</summary>
internal enum PartyLossPolicy
{
    /// <summary>The parties stay fixed: the run waits for a lost party, and leaves a newcomer out.</summary>
    Wait = 1,

    /// <summary>The run continues with the parties that are present, and reports those that it exposes.</summary>
    Continue = 2,

    /// <summary>The parties have fixed groups of k to 2k - 1, and the run continues with the groups that are whole.</summary>
    Groups = 3,
}

/// <summary>How leaders are watched, replaced and relieved (DESIGN section 7).</summary>
/// <param name="Heartbeat">t_h, between two beats to a leader, 50 ms to 1 min.</param>
/// <param name="MissedBeats">After so many unanswered beats in a row a leader is lost, 1 to 100.</param>
/// <param name="OnLoss">What becomes of the round.</param>
/// <param name="Tenure">Rounds after which the longest-serving slot is handed on; 0 for never.</param>
/// <param name="LeadersIntersect">SOFL: the leaders exchange B_j among themselves, and the coordinator proposes nothing.</param>
internal sealed record LeaderCare(
    TimeSpan Heartbeat, int MissedBeats = 3, LossPolicy OnLoss = LossPolicy.Reseal, int Tenure = 10, bool LeadersIntersect = false)
{
    /// <summary>R: slots that may be filled anew in one round; each costs one tolerated corrupt leader (promise P4).</summary>
    public const int MaxReplacements = 1;

    /// <summary>DESIGN section 13.</summary>
    public static readonly LeaderCare Default = new(TimeSpan.FromMilliseconds(500));

    /// <summary>The time that must also have passed, since the first of the <see cref="Tenure"/> rounds ended; zero by default.</summary>
    public TimeSpan MinimumTenure { get; init; }
}

/// <summary>
/// What a run is governed by. Validated by the host before the machine is made.
/// </summary>
/// <param name="Run">The run.</param>
/// <param name="Leaders">N_l, 1 to 15; ignored (no leaders) in the plain layout.</param>
/// <param name="Election">How leaders come about.</param>
/// <param name="ElectionWindow">In which candidates wait, 0 to 5 s.</param>
/// <param name="KeyDeadline">From the leader set to the last confirmed channel; who is late is eligible later.</param>
/// <param name="MinimumNodes">Nodes to wait for before the first election.</param>
/// <param name="Fraction">Of the keyed nodes, selected each round, above 0 up to 1.</param>
/// <param name="KMin">The smallest |B|.</param>
/// <param name="Layout">How updates reach the sum.</param>
/// <param name="Encoding">How updates are encoded in the first round.</param>
/// <param name="Training">What parties do.</param>
/// <param name="UploadDeadline">From a round's opening to the end of uploads.</param>
/// <param name="CloseDeadline">From the end of uploads to the commit.</param>
/// <param name="Rounds">Training rounds to commit.</param>
/// <param name="MaxConsecutiveAborts">After which the run fails.</param>
/// <param name="Target">What ends the run before its last round, or null.</param>
/// <param name="Standardize">Whether the columns' means and variances are found before training, by two rounds over everyone.</param>
internal sealed record CoordinatorRules(
    RunId Run, int Leaders, ElectionMode Election, TimeSpan ElectionWindow, TimeSpan KeyDeadline, int MinimumNodes, double Fraction, int KMin,
    Layout Layout, EncodingRules Encoding, TrainingPlan Training, TimeSpan UploadDeadline, TimeSpan CloseDeadline, int Rounds,
    int MaxConsecutiveAborts = 20, StopTarget? Target = null, bool Standardize = false)
{
    /// <summary>How long the first election waits for <see cref="MinimumNodes"/> when fewer would do; null for as long as it takes.</summary>
    public TimeSpan? GatheringPatience { get; init; }

    /// <summary>Whether a resumed run also waits for <see cref="MinimumNodes"/>, within <see cref="GatheringPatience"/>.</summary>
    public bool GathersOnResume { get; init; }

    /// <summary>The number of parties that a resumed run waits for instead; null for <see cref="MinimumNodes"/>. Set by the host.</summary>
    public int? PreviousParties { get; init; }

    internal int AwaitedNodes => PreviousParties ?? MinimumNodes;

    /// <summary>A resumed run's patience is for its previous parties to rejoin, and does not shorten the roll call's.</summary>
    internal TimeSpan RollCallPatience => GathersOnResume ? PartyDeadline : GatheringPatience ?? PartyDeadline;

    /// <summary>Whether a roll call may leave out only surplus sites, unless the sites may settle. Set by the host.</summary>
    internal bool NeedsEverySite { get; init; }

    /// <summary>Whether the server evaluates a continued model on a split of the parties' own table. Set by the host.</summary>
    internal bool SharesTestRows { get; init; }

    /// <summary>The ids of <see cref="Sites"/>, as far as the host knows them. An absent one still belongs to the job's set.</summary>
    public ValueList<NodeId> InvitedSites { get; init; }

    /// <summary>The names of the nodes that the job expects. Each round that opens without one of them reports it as dropped.</summary>
    public IReadOnlyList<string> Sites { get; init; } = [];

    /// <summary>
    /// The only nodes that may lead, by name or id (64 hex digits). If it is empty, any party may, and nodes without data are spares.
    /// </summary>
    public ValueList<string> Candidates { get; init; }

    /// <summary>The same list from the signed roster. If there are both, a leader must be on both. Set by the host.</summary>
    public ValueList<string> RosterCandidates { get; init; }

    internal bool NamesCandidates => Candidates.Count > 0 || RosterCandidates.Count > 0;

    /// <summary>Whether a roster or a CA authenticates the nodes, so that a majority of them cannot be forged. Set by the host.</summary>
    public bool AuthenticatesNodes { get; init; }

    /// <summary>The pause between aborted rounds; null for none at the machine, and for the default at a server.</summary>
    public BackoffRules? Backoff { get; init; }

    /// <summary>Whether refusals that no retry changes end the run once they put a round's k_min out of reach.</summary>
    public bool EndsAtRefusal { get; init; }

    /// <summary>
    /// Whether a run without <see cref="EndsAtRefusal"/> ends once so many parties have refused a round that the others cannot answer it.
    /// Otherwise the round is repeated up to the limit of aborts.
    /// </summary>
    public bool EndsWithoutWillingParties { get; init; }

    /// <summary>
    /// The longest that uploads may take, up to 24 h, if deadlines follow progress and earlier rounds: <see cref="UploadDeadline"/> and
    /// <see cref="CloseDeadline"/> are then the shortest waits. Null for fixed deadlines.
    /// </summary>
    public TimeSpan? DeadlineCap { get; init; }

    /// <summary>The upload deadline that a round request carries. Nodes give their trainers this long.</summary>
    internal TimeSpan LatestUpload => DeadlineCap > UploadDeadline ? DeadlineCap.Value : UploadDeadline;

    /// <summary>How leaders are watched, replaced and relieved.</summary>
    public LeaderCare Care { get; init; } = LeaderCare.Default;

    /// <summary>The response to a change of parties; null if the run is exempt, or if its task names the parties itself.</summary>
    public PartyLossPolicy? OnPartyLost { get; init; }

    /// <summary>Whether each party keeps one group for the whole run. Under <see cref="PartyLossPolicy.Wait"/>, all are one.</summary>
    public bool FixesParties => OnPartyLost is PartyLossPolicy.Wait or PartyLossPolicy.Groups;

    /// <summary>The longest time without a whole group of fixed parties. The run then ends, and can be resumed.</summary>
    public TimeSpan PartyDeadline { get; init; } = TimeSpan.FromMinutes(30);

    /// <summary>
    /// The time after which the host reports a named site that has not come as away. The first roll call then fixes the parties without
    /// the sites that are away or too small. Null if the run needs all its sites.
    /// </summary>
    internal TimeSpan? SettleAfter { get; init; }

    /// <summary>Whether leaders compute on their shares of each sum, which a checksum would then describe. Set by the host.</summary>
    public bool SumsStaySecret { get; init; }

    /// <summary>The <see cref="CodeBinding.TermsOf">terms</see> of the job's training code; null if it has none. Set by the host.</summary>
    internal Hash256? CodeTerms { get; init; }

    /// <summary>Exact averaging and evaluation; null for rounds that are clipped as <see cref="Encoding"/> says, without details.</summary>
    public TrainingOptions? Options { get; init; }

    /// <summary>Whether the run can stop early, so that a model must be evaluated before it is committed.</summary>
    public bool StopsEarly => Target is not null || Options is { Patience: > 0 };

    /// <summary>What the layout means.</summary>
    public Delivery Delivery => Delivery.Of(Layout);

    /// <summary>N_l as it takes effect.</summary>
    public int EffectiveLeaders => Delivery.Leaders(Leaders);

    /// <summary>What makes training differentially private; null where it is not.</summary>
    public NoiseTerms? Noise { get; init; }

    /// <summary>The rounds in which owners' tables are measured before training; 0 where there are none.</summary>
    public int PreparationRounds { get; init; }

    /// <summary>The rounds before training.</summary>
    public int StatisticsRounds => Standardize ? 2 : PreparationRounds;

    /// <summary>Into so many groups parties are dealt, each of which is summed in a round of its own; 0 where whoever is there is summed together.</summary>
    public int Groups { get; init; }

    /// <summary>Rounds to commit in all. Groups take one more, which finds out who is there.</summary>
    public int AllRounds => StatisticsRounds + (Groups == 0 ? Rounds : 1 + (Rounds * Groups));

    /// <summary>How a run ends that has come so far, or null while it goes on.</summary>
    /// <param name="committedRounds">In all.</param>
    /// <param name="judged">How good the last model is, where that is known.</param>
    public (bool Succeeded, string Reason)? OutcomeAfter(int committedRounds, Judgement? judged)
    {
        int trained = committedRounds - StatisticsRounds;
        string rounds = Committed(trained);
        return trained > 0 && judged is { } value && Target?.ReachedBy(value) is { } reached ? (true, $"{rounds}, {reached}")
            : trained >= Rounds ? (true, rounds)
            : null;
    }

    internal static string Committed(int rounds) => rounds == 1 ? "1 round committed" : $"{rounds} rounds committed";

    /// <summary>What the round after so many committed ones is for: a resumed run goes on where it stopped.</summary>
    public TrainingStage StageAfter(int committedRounds) => (Standardize, committedRounds) switch
    {
        (true, 0) => TrainingStage.Means,
        (true, 1) => TrainingStage.Variances,
        _ => TrainingStage.Training,
    };
}

/// <summary>
/// Where a run stands, from its journal: the highest numbers ever opened, how much is committed, what follows from that, and the round that was closing.
/// </summary>
internal sealed record CoordinatorProgress(
    Term LastTerm, Round LastRound, int CommittedRounds, NextStep Next, UnfinishedRound? Unfinished = null)
{
    /// <summary>The last record of the run's parties, or null.</summary>
    public PartyRecord? Parties { get; init; }
}

/// <summary>
/// A round whose closing record is durable and whose end is not: all leaders have signed its intersection, and those whose processes live still have their sums.
/// </summary>
internal sealed record UnfinishedRound(RoundOrder Spec, LeaderSet Leaders, Attempt Attempt, PartySet Intersection);
