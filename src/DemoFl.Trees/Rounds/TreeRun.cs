using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Trees;

/// <summary>
/// Federated boosted trees, coordinator side. A few rounds find the bin edges, then each tree level takes one round. Sums are revealed
/// only over one fixed set of parties. Unless equal rows are sampled or held out, the trees do not depend on how rows are partitioned.
/// </summary>
/// <param name="rounds">Number of boosting rounds.</param>
/// <param name="patience">Time to wait for an absent party before ending with the trees so far; null waits indefinitely.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TreeRun(int rounds, TimeSpan? patience = null) : IRoundSubject
{
    /// <summary>The task's name, which owners list in <c>--allow</c>.</summary>
    public const string Subject = "trees";

    /// <summary>Maximum vector length of a round: 512 MiB per party.</summary>
    public const int MostValues = 1 << 26;

    /// <inheritdoc/>
    public string Name => Subject;

    /// <summary>The parties that must hold out rows for the metrics to be revealed; 0 not to count them.</summary>
    internal int MinValidators { get; init; }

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
        long numbers = features.Count(f => !f.HasLevels),
            quality = settings.HeldOut > 0 ? Math.Max(ErrorSums.Words, MeasureTally.LengthFor(task.Objective.Outputs)) : 0;
        long bins = (numbers * settings.Bins) + features.Where(f => f.HasLevels).Sum(f => f.Levels + 1L);
        long first = 2 + Math.Max(FloatOrder.Powers, task.Objective.Outputs) + (numbers * Math.Max(FloatOrder.Powers, QuantileGrid.Most));
        long ranking =
            settings.HeldOut > 0 && !task.Objective.IsRegression ? (long)ScoreCells.Most * TreeLoss.OutputsOf(task.Objective) : 0;
        return Math.Max(Math.Max(first, ranking), quality + (2 * bins * TreeLoss.OutputsOf(task.Objective) << (settings.Depth - 1)));
    }

    /// <summary>Number of protocol rounds if every tree reaches full depth, without the few that refine crowded bins.</summary>
    public static int RoundsOf(TreeSettings settings) =>
        checked(2 + (settings.Rounds * settings.Depth) + (settings.HeldOut > 0 ? 1 + ScoreRanking.MostRounds : 0));

    /// <inheritdoc/>
    public NextStep Next(SubjectState state)
    {
        var standing = TreeState.Of(state);
        var count = MinValidators > 0 && standing.Progress.Stage == TreeStage.Level ? standing.Contributors ?? new() : null;
        return LengthOf(standing, rounds) is { } length
            ? new NextStep.Ask(
                new SubjectQuestion(new SubjectTerms(Name, state.Hash, length) { Contributors = count })
                {
                    Exactly = standing.Progress.Parties,
                    TakesAll = true,
                    Without = patience is { } time ? new Abandonment(time, EndWithout(standing.Progress)) : null,
                }.WithFallback(standing.Progress)
            )
            : new NextStep.End(true, EndOf(standing.Progress));
    }

    /// <inheritdoc/>
    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        var standing = TreeState.Of(state);
        RequireAll(order, sum);
        if (standing.Progress.Stage == TreeStage.Level && order.Length != LengthOf(standing, rounds))
        {
            throw new UnusableSumException("the parent nodes' histograms were lost, so the round is repeated");
        }

        long[] integers = sum.Integers();
        List<Diagnostic> warnings = [];
        var next = standing.Progress.Stage is TreeStage.Spread or TreeStage.Cuts
            ? Take(standing, log => BinningRounds.Take(standing.Progress, order.Participants, integers, log))
            : Take(
                standing,
                log =>
                {
                    if (KindOf(standing, rounds) is not { } kind)
                    {
                        log.Add(ScoreRanking.Pending(standing.Progress)!.After(integers, standing.Progress.Settings.MinRows));
                        return [];
                    }

                    var layout = new LevelLayout(standing.Progress, kind);
                    long validators = HeldOutContributors.Take(order, integers.AsSpan(0, layout.QualityLength), sum.Parties, MinValidators);
                    if (validators > 0 && validators < MinValidators)
                    {
                        warnings.Add(HeldOutContributors.Warning("Without it there is no early stopping. Raise held-out, or set it to 0"));
                    }

                    return new LevelStep(standing.Progress, layout, standing.Parents, Workers.All).Take(
                        LevelSums.Of(layout, integers),
                        log
                    );
                },
                order.Contributors()
            );
        bool isBinned = standing.Progress.Stage == TreeStage.Cuts && next.Progress.Stage == TreeStage.Level;
        return new SubjectStep(next, new RoundTotals(0, 0, 0, 0, 0))
        {
            Diagnostics =
                isBinned && next.Progress.Method.Rules().WarnsOfData
                    ? TreeWarnings.AfterBinning(next.Progress, integers[0], integers.AsSpan(new BinningLayout(standing.Progress).Target))
                    : warnings,
        };
    }

    /// <inheritdoc/>
    public TaskProgress? ProgressOf(SubjectState state) => new(TreeState.Of(state).Progress.Round, rounds, "boosting round");

    /// <inheritdoc/>
    public SubjectReport Show(SubjectState state) =>
        TreeState.Of(state).Progress is { Stage: TreeStage.Level } progress ? TreePlots.Report(progress) : new SubjectReport();

    /// <summary>Runs a step and returns the state with its records appended.</summary>
    /// <param name="state">The state.</param>
    /// <param name="step">Writes log records and returns the histograms of the split nodes.</param>
    /// <param name="contributors">The round's count of contributors, or null.</param>
    internal static TreeState Take(TreeState state, Func<TreeLogWriter, ParentSums[]> step, ContributorCount? contributors = null)
    {
        using var log = new TreeLogWriter();
        var parents = step(log);
        byte[] more = log.ToArray();
        return new TreeState([.. state.Content.Span, .. more], state.Progress.And(more), parents) { Contributors = contributors };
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
        bool isLast = progress.Growing[0].Depth == 0 && (progress.Round >= rounds || progress.IsStuck);
        return !isLast ? (state.Parents is null ? LevelKind.WithoutParents : LevelKind.Usual)
            : progress.LacksQuality ? LevelKind.Judgement
            : null;
    }

    private static int? LengthOf(TreeState state, int rounds)
    {
        if (state.Progress.Stage == TreeStage.Spread)
        {
            return new BinningLayout(state.Progress).AdaptiveLength;
        }

        if (state.Progress.Stage != TreeStage.Level)
        {
            return new BinningLayout(state.Progress).Length;
        }

        if (KindOf(state, rounds) is { } kind)
        {
            return new LevelLayout(state.Progress, kind).Length;
        }

        // Without a loss, too few parties hold out rows.
        return state.Progress.Qualities is [.., { Loss: double.NaN }] ? null : ScoreRanking.Pending(state.Progress)?.Length;
    }

    /// <summary>Ends the run when a party is lost: a sum without it would expose its data to a differencing attack.</summary>
    private static NextStep.End EndWithout(TreeProgress progress) =>
        new(
            progress.Grown.Count > 0,
            $"a party was offline for too long, so the model has only the first {progress.Round} boosting rounds"
        );

    private static string EndOf(TreeProgress progress) =>
        progress.Settings.Patience > 0 && progress.BestRound < progress.Round
            ? $"{progress.Round} boosting rounds, of which the model has the best {progress.BestRound}"
            : $"{progress.Round} boosting rounds";
}
