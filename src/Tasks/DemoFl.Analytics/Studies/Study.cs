namespace DemoFl.Analytics.Studies;

/// <summary>
/// The arguments of an <see cref="Analysis"/> in one <see cref="StudyReplay"/>: the question, the source of its <see cref="Sums"/>, the
/// <see cref="Counts"/> of its cohort, and the rules on <see cref="SmallCells"/>.
/// </summary>
/// <remarks>
/// No property can be set. A step that learns something returns it, and its caller continues with a copy from <c>With</c>. The copies share
/// the position in the sums, and the collectors at the end of this type. So a study serves one replay, on one thread.
/// </remarks>
internal sealed record Study
{
    public const int DefaultMinSites = 3;

    private Study(StudyState state, Analysis analysis)
    {
        State = state;
        Analysis = analysis;
        Cohort = new Cohort(analysis);
        Sums = new PooledSums(state, PooledSums.MaxWordsOf(analysis, Cohort));
        Counts = CohortCounts.BeforeCounting(state);
        SmallCells = new SmallCellRules(state, Cohort.Unit, Counts);
        Labels = new StudyLabels(analysis.Schema, state.Notes);
        InformingSites = new InformingSites(state, MinSites, Sums, Diagnostics);
        LoggedWeights = new LoggedWeights(analysis, Cohort, Sums, hasDryRun: IsStrict);
    }

    public StudyState State { get; }

    public Analysis Analysis { get; }

    /// <summary>The definition of the question's rows, which follows from its text alone.</summary>
    public Cohort Cohort { get; }

    public bool IsStrict => State.Question.IsStrict;

    /// <summary>The minimum count m: the job's min-rows.</summary>
    public int MinRows => State.Question.MinRows;

    /// <summary>The sites that must contribute to a sum which others leave at zero.</summary>
    public int MinSites => Math.Min(State.MinSites ?? DefaultMinSites, State.Parties.Length);

    /// <summary>The only source of numbers from the sites.</summary>
    public PooledSums Sums { get; private init; }

    /// <summary>Asks <see cref="Sums"/> for tables of counts.</summary>
    public PooledCells Cells => new(Sums, SmallCells);

    /// <summary>The facts about the cohort that the rounds before this copy have shown.</summary>
    public CohortCounts Counts { get; private init; }

    /// <summary>The rules for a cohort with these <see cref="Counts"/>.</summary>
    public SmallCellRules SmallCells { get; private init; }

    /// <summary>The fitted propensity weights. Null if the question has none, and for the fit of the propensity model itself.</summary>
    public PropensityFit? Weighting { get; private init; }

    /// <summary>Whether this is a <see cref="Branch"/> whose warnings nobody reads.</summary>
    public bool IsFurtherImputation { get; private init; }

    public FigureLabels FigureLabels => new(this);

    // The collectors. Most replays stop in mid-procedure, at a missing sum or a refusal, so a return value could not carry their entries.

    /// <summary>Collects warnings and notes for the result. A refusal repeats those that may explain it.</summary>
    public List<Diagnostic> Diagnostics { get; private init; } = [];

    /// <summary>Names variables and categories for the result, and collects the parts of merged categories.</summary>
    public StudyLabels Labels { get; private init; }

    /// <summary>Collects the number of sites behind each estimate, for the result and for the owners' consent to too few.</summary>
    public InformingSites InformingSites { get; private init; }

    /// <summary>Collects the entry that a site writes to its disclosure log before it answers.</summary>
    public LoggedWeights LoggedWeights { get; private init; }

    /// <summary>Collects the edges of curves, which a site logs too.</summary>
    public CurveEdges CurveEdges { get; } = new();

    /// <summary>Collects the definitions that a site needs to compute its answer.</summary>
    public SiteVariables SiteVariables { get; private init; } = new();

    /// <summary>Binds a question to its schema. No step of the analysis runs.</summary>
    /// <param name="state">The question and its sums.</param>
    /// <param name="analysis">The method, if it is not that of the question's task.</param>
    /// <exception cref="FormatException">The question does not fit its schema, or needs too long a round.</exception>
    public static Study Of(StudyState state, Analysis? analysis = null)
    {
        analysis ??= Analysis.Of(state.Question);
        return new Study(state, analysis);
    }

    /// <summary>A copy that knows these counts. The rules on small cells depend on them, and are replaced too.</summary>
    public Study With(CohortCounts counts)
    {
        var smallCells = new SmallCellRules(State, Cohort.Unit, counts);
        return this with { Counts = counts, SmallCells = smallCells };
    }

    public Study With(PropensityFit weighting) => this with { Weighting = weighting };

    /// <summary>A copy for one imputation, which gets its sums from <see cref="SharedRounds"/>. The first has the warnings and labels.</summary>
    public Study Branch(bool isFirst)
    {
        var sums = new PooledSums(State with { Sums = [] }, Sums.MaxWords);
        var diagnostics = isFirst ? Diagnostics : [];
        return this with
        {
            Sums = sums,
            IsFurtherImputation = !isFirst,
            Diagnostics = diagnostics,
            Labels = isFirst ? Labels : new StudyLabels(Analysis.Schema, State.Notes),
            InformingSites = InformingSites.Branch(sums, diagnostics),
            LoggedWeights = new LoggedWeights(Analysis, Cohort, sums, hasDryRun: false),
            SiteVariables = new SiteVariables(),
        };
    }

    /// <summary>A copy that knows what the first branch has found.</summary>
    public Study After(Study branch) => this with { InformingSites = branch.InformingSites, Weighting = branch.Weighting };
}
