using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Trees;

/// <summary>
/// Coopetitive boosted trees, coordinator side. Histograms stay secret-shared among three leaders (<see cref="IJointSubject"/>), who reveal
/// bin edges, splits and leaf weights. One round finds the bin edges, then each tree level takes one round. These are the rounds of
/// release 2, in which parties trust the server's state. A job made from a job file has the leaders sign it.
/// </summary>
/// <param name="rounds">Number of boosting rounds.</param>
/// <param name="patience">Time to wait for an absent party before ending with the trees so far; null waits indefinitely.</param>
public sealed class JointTreeRun(int rounds, TimeSpan? patience = null) : IRoundSubject
{
    /// <summary>The task's name, which owners list in <c>--allow</c>.</summary>
    public const string Subject = "joint-trees";

    /// <summary>Number of computing parties. One of them may be semi-honest.</summary>
    public const int Leaders = 3;

    /// <inheritdoc/>
    public string Name => Subject;

    /// <summary>Creates the initial state.</summary>
    /// <exception cref="InvalidDataException">Coopetitive trees do not support the task.</exception>
    public static SubjectState Begin(TableTask task, TreeSettings settings) => new(JointProgress.Begin(task, settings));

    /// <summary>The model that a run has grown.</summary>
    /// <exception cref="InvalidDataException">The state is not of a coopetitive tree run, or has no model yet.</exception>
    public static BoostedTrees ModelOf(SubjectState state) =>
        VerifiedTreeRun.TreesOf(state) is { IsSealed: false } progress
            ? progress.Model ?? throw new InvalidDataException("No tree has grown yet.")
            : throw new InvalidDataException("The trees are encrypted, because the job has model-for parties. Use a party's model.json.");

    /// <summary>Upper bound on a round's vector length.</summary>
    public static long LongestAnswer(TableTask task, TreeSettings settings)
    {
        var features = new TreeInputs(task.Schema).Features;
        long bins = features.Sum(f => f.HasLevels ? f.Levels + 1L : settings.Bins + 1L);
        return Math.Max(JointBinEdges.LengthOf(features), 3 * bins * TreeLoss.OutputsOf(task.Objective) << (settings.Depth - 1));
    }

    /// <inheritdoc/>
    public NextStep Next(SubjectState state)
    {
        var progress = JointState.Of(state).Progress;
        return progress.Trees is { Round: var grown } && grown >= rounds
            ? new NextStep.End(true, $"{grown} boosting rounds")
            : new NextStep.Ask(
                new SubjectQuestion(new SubjectTerms(Name, state.Hash, LengthOf(progress)))
                {
                    Exactly = progress.Parties,
                    TakesAll = true,
                    Without = patience is { } time
                        ? new Abandonment(
                            time,
                            new NextStep.End(
                                progress.Trees?.Round > 0,
                                $"a party was offline for too long, so the model has only the first {progress.Trees?.Round ?? 0} boosting rounds"
                            )
                        )
                        : null,
                }
            );
    }

    /// <inheritdoc/>
    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        var standing = JointState.Of(state);
        return Step(order, sum, () => standing.With(standing.Progress.LineOf(order.Participants, sum.Integers())));
    }

    /// <summary>Applies the leaders' result, if all parties answered and it is well formed.</summary>
    internal static SubjectStep Step(RoundOrder order, RoundSum sum, Func<SubjectState> next)
    {
        if (sum.Parties != order.Participants.Length)
        {
            throw new UnusableSumException(
                $"{order.Participants.Length - sum.Parties} of its parties did not answer, and every tree round needs the same set of parties"
            );
        }

        try
        {
            return new SubjectStep(JsonLog.Guard(next), new RoundTotals(0, 0, 0, 0, 0));
        }
        catch (InvalidDataException e)
        {
            throw new UnusableSumException($"the leaders' result does not match this round ({e.InnerException?.Message ?? e.Message})");
        }
    }

    /// <inheritdoc/>
    public TaskProgress? ProgressOf(SubjectState state) => new(JointState.Of(state).Progress.Trees?.Round ?? 0, rounds, "boosting round");

    /// <inheritdoc/>
    public SubjectReport Show(SubjectState state) => Report(JointState.Of(state).Progress);

    /// <summary>Reports, after each tree, how many values have been revealed about the data.</summary>
    internal static SubjectReport Report(JointProgress progress)
    {
        if (progress.Trees is not { Round: > 0 } trees || trees.Growing[0].Depth > 0)
        {
            return new SubjectReport();
        }

        TreeNode[] nodes = [.. trees.Grown.SelectMany(tree => tree)];
        return new SubjectReport
        {
            Plot = new Plot(
                $"Values revealed in {trees.Round} boosting rounds",
                [
                    new PlotBar("bin edges", trees.Cuts.Sum(c => c.Length)),
                    new PlotBar("splits", nodes.Count(n => n.Split is not null)),
                    new PlotBar("leaf weights", nodes.Count(n => n.Split is null)),
                    new PlotBar("gradient sums", 0),
                ]
            ),
        };
    }

    internal static int LengthOf(JointProgress progress) =>
        progress.Trees is null ? progress.Binning.Length : JointLevel.LengthOf(progress.Level().Layout);
}
