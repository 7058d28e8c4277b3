using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Trees;

/// <summary>
/// Federated boosted trees, coordinator side. A few rounds find the bin edges, then each tree level takes one round. Sums are revealed
/// only over one fixed set of parties. Unless equal rows are sampled or held out, the trees do not depend on how rows are partitioned.
/// </summary>
/// <param name="rounds">Number of boosting rounds.</param>
/// <param name="patience">Time to wait for an absent party before ending with the trees so far; null waits indefinitely.</param>
internal sealed class TreeRun(int rounds, TimeSpan? patience = null) : IRoundSubject
{
    /// <summary>The task's name, which owners list in <c>--allow</c>.</summary>
    public const string Subject = "trees";

    /// <summary>Maximum vector length of a round: 512 MiB per party.</summary>
    public const int MostValues = 1 << 26;

    /// <inheritdoc/>
    public string Name => Subject;

    /// <summary>The parties that must hold out rows for the metrics to be revealed; 0 not to count them.</summary>
    internal int MinValidators { get; init; }

    /// <summary>Tree rounds report no counts of examples and no training metrics.</summary>
    private static RoundTotals NoTotals => new(0, 0, 0, 0, 0);

    /// <summary>Creates the initial state.</summary>
    /// <exception cref="InvalidDataException">Trees do not support the objective.</exception>
    public static SubjectState Begin(TableTask task, TreeSettings settings) =>
        TreeLoss.Objection(task.Objective) is { } objection
            ? throw new InvalidDataException($"{char.ToUpperInvariant(objection[0])}{objection[1..]}.")
            : new SubjectState(TreeProgress.Begin(task, settings));

    /// <summary>The model that a run has grown, up to its best round.</summary>
    /// <exception cref="InvalidDataException">The state is not of a tree run.</exception>
    public static BoostedTrees ModelOf(SubjectState state)
    {
        var progress = TreeState.Of(state).Progress;
        return progress.ToModel(progress.Settings.Patience > 0 ? progress.BestRound : null);
    }

    /// <summary>Upper bound on a round's vector length.</summary>
    public static long LongestAnswer(TableTask task, TreeSettings settings)
    {
        var features = new TreeInputs(task.Schema).Features;
        long numericFeatures = features.Count(f => !f.HasLevels);
        long categoryBins = features.Where(f => f.HasLevels).Sum(f => f.Levels + 1L);
        long bins = (numericFeatures * settings.Bins) + categoryBins;
        long treesPerRound = TreeLoss.OutputsOf(task.Objective);
        bool validates = settings.HeldOut > 0;

        long targetCells = Math.Max(FloatOrder.Powers, task.Objective.Outputs);
        long binningRound = 2 + targetCells + (numericFeatures * Math.Max(FloatOrder.Powers, QuantileGrid.Most));
        long rankingRound = validates && !task.Objective.IsRegression ? ScoreCells.Most * treesPerRound : 0;

        // The deepest level has a gradient and a Hessian for each bin of each of its nodes.
        long histograms = (2 * bins * treesPerRound) << (settings.Depth - 1);
        long levelRound = histograms;
        if (validates)
        {
            levelRound += TreeValidation.LengthOf(task.Objective, settings);
        }

        return Math.Max(Math.Max(binningRound, rankingRound), levelRound);
    }

    /// <summary>Number of protocol rounds if every tree reaches full depth, without the few that refine crowded bins.</summary>
    public static int RoundsOf(TreeSettings settings)
    {
        const int Binning = 2;
        int validation = settings.HeldOut > 0 ? 1 + ScoreRanking.MostRounds : 0;
        return checked(Binning + (settings.Rounds * settings.Depth) + validation);
    }

    /// <inheritdoc/>
    public NextStep Next(SubjectState state)
    {
        var current = TreeState.Of(state);
        var progress = current.Progress;
        if (NextLength(current, rounds) is not { } length)
        {
            return new NextStep.End(true, DescribeEnd(progress));
        }

        bool countsValidators = MinValidators > 0 && progress.Stage == TreeStage.Level;
        var contributors = countsValidators ? current.Contributors ?? new() : null;
        var terms = new SubjectTerms(Name, state.Hash, length) { Contributors = contributors };
        var question = new SubjectQuestion(terms)
        {
            Exactly = progress.Parties,
            TakesAll = true,
            Without = patience is { } time ? new Abandonment(time, EndWithoutParty(progress)) : null,
        };
        return new NextStep.Ask(question);
    }

    /// <inheritdoc/>
    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        var current = TreeState.Of(state);
        RequireAll(order, sum);
        bool isLevel = current.Progress.Stage == TreeStage.Level;
        if (isLevel && order.Length != NextLength(current, rounds))
        {
            throw new UnusableSumException("the parent nodes' histograms were lost, so the round is repeated");
        }

        return current.Progress.Stage is TreeStage.Spread or TreeStage.Cuts
            ? TakeBinning(current, order, sum)
            : TakeLevel(current, order, sum);
    }

    /// <inheritdoc/>
    public TaskProgress? ProgressOf(SubjectState state)
    {
        int grown = TreeState.Of(state).Progress.Round;
        return new(grown, rounds, "boosting round");
    }

    /// <inheritdoc/>
    public SubjectReport Show(SubjectState state)
    {
        var progress = TreeState.Of(state).Progress;
        return progress.Stage == TreeStage.Level ? TreePlots.Report(progress) : new SubjectReport();
    }

    /// <summary>Runs a step and returns the state with its records appended.</summary>
    /// <param name="state">The state.</param>
    /// <param name="step">Writes log records and returns the histograms of the split nodes.</param>
    /// <param name="contributors">The round's count of contributors, or null.</param>
    internal static TreeState Take(TreeState state, Func<TreeLogWriter, ParentSums[]> step, ContributorCount? contributors = null)
    {
        using var log = new TreeLogWriter();
        var parents = step(log);
        byte[] more = log.ToArray();
        return new TreeState(state.Log.Plus(more), state.Progress.And(more), parents) { Contributors = contributors };
    }

    internal static void RequireAll(RoundOrder order, RoundSum sum)
    {
        if (sum.Parties != order.Participants.Length)
        {
            throw new UnusableSumException(
                $"{order.Participants.Length - sum.Parties} of its parties did not answer, and every tree round needs the same set of parties"
            );
        }
    }

    /// <summary>Kind of the next level round; null if the run is finished.</summary>
    internal static LevelKind? KindOf(TreeState state, int rounds)
    {
        var progress = state.Progress;
        bool isBetweenTrees = progress.Growing[0].Depth == 0;
        bool isLast = isBetweenTrees && (progress.Round >= rounds || progress.IsStuck);
        if (!isLast)
        {
            return state.Parents is null ? LevelKind.WithoutParents : LevelKind.Usual;
        }

        return progress.LacksQuality ? LevelKind.Judgement : null;
    }

    private static SubjectStep TakeBinning(TreeState state, RoundOrder order, RoundSum sum)
    {
        long[] integers = sum.Integers();
        var before = state.Progress;
        var next = Take(state, log => BinningRounds.Take(before, order.Participants, integers, log));
        var step = new SubjectStep(next, NoTotals);
        bool isBinned = before.Stage == TreeStage.Cuts && next.Progress.Stage == TreeStage.Level;
        if (!isBinned)
        {
            return step;
        }

        var targetSums = integers.AsSpan(new BinningLayout(before).Target);
        return step with { Diagnostics = TreeWarnings.AfterBinning(next.Progress, integers[0], targetSums) };
    }

    /// <summary>Takes a level's histograms or, after the last tree, the ranks of the held-out rows' scores.</summary>
    private SubjectStep TakeLevel(TreeState state, RoundOrder order, RoundSum sum)
    {
        long[] integers = sum.Integers();
        List<Diagnostic> warnings = [];
        var next = Take(state, WriteRecords, order.Contributors());
        return new SubjectStep(next, NoTotals) { Diagnostics = warnings };

        ParentSums[] WriteRecords(TreeLogWriter log)
        {
            if (KindOf(state, rounds) is not { } kind)
            {
                var ranking = ScoreRanking.Pending(state.Progress)!;
                log.Add(ranking.After(integers, state.Progress.Settings.MinRows));
                return [];
            }

            var layout = new LevelLayout(state.Progress, kind);
            var metrics = integers.AsSpan(0, layout.QualityLength);
            long validators = HeldOutContributors.Take(order, metrics, sum.Parties, MinValidators);
            if (validators > 0 && validators < MinValidators)
            {
                warnings.Add(HeldOutContributors.Warning("Without it there is no early stopping. Raise held-out, or set it to 0"));
            }

            var step = new LevelStep(state.Progress, layout, state.Parents, Workers.All);
            return step.Take(LevelSums.Of(layout, integers), log);
        }
    }

    /// <summary>The vector length of the next round; null if the run is finished.</summary>
    private static int? NextLength(TreeState state, int rounds)
    {
        if (state.Progress.Stage != TreeStage.Level)
        {
            return new BinningLayout(state.Progress).Length;
        }

        if (KindOf(state, rounds) is { } kind)
        {
            return new LevelLayout(state.Progress, kind).Length;
        }

        // Without a loss, too few parties hold out rows.
        if (state.Progress.Qualities is [.., { Loss: double.NaN }])
        {
            return null;
        }

        return ScoreRanking.Pending(state.Progress)?.Length;
    }

    /// <summary>Ends the run when a party is lost: a sum without it would expose its data to a differencing attack.</summary>
    private static NextStep.End EndWithoutParty(TreeProgress progress) =>
        new(
            progress.Grown.Count > 0,
            $"a party was offline for too long, so the model has only the first {progress.Round} boosting rounds"
        );

    private static string DescribeEnd(TreeProgress progress) =>
        progress.Settings.Patience > 0 && progress.BestRound < progress.Round
            ? $"{progress.Round} boosting rounds, of which the model has the best {progress.BestRound}"
            : $"{progress.Round} boosting rounds";
}
