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
[EditorBrowsable(EditorBrowsableState.Never)]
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
        if (progress.Trees is { Round: var grown } && grown >= rounds)
        {
            return new NextStep.End(true, $"{grown} boosting rounds");
        }

        var question = new SubjectQuestion(new SubjectTerms(Name, state.Hash, progress.Length))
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
        var standing = JointState.Of(state);
        return VerifiedTreeRun.Step(order, sum, () => standing.With(standing.Progress.LineOf(order.Participants, sum.Integers())));
    }

    /// <inheritdoc/>
    public TaskProgress? ProgressOf(SubjectState state) => new(JointState.Of(state).Progress.Trees?.Round ?? 0, rounds, "boosting round");

    /// <inheritdoc/>
    public SubjectReport Show(SubjectState state) => VerifiedTreeRun.Report(JointState.Of(state).Progress);

    private static NextStep.End EndWithoutParty(JointProgress progress)
    {
        int grown = progress.Trees?.Round ?? 0;
        return new NextStep.End(grown > 0, $"a party was offline for too long, so the model has only the first {grown} boosting rounds");
    }
}
