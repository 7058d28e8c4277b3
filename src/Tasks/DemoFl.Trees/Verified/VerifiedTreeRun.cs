using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Trees;

/// <summary>Coopetitive trees, coordinator side. It only stores and forwards the results that leaders have signed.</summary>
/// <param name="rounds">Number of boosting rounds.</param>
/// <param name="isSealed">Whether results are encrypted for the parties, so that the server does not get the model.</param>
/// <param name="patience">Time to wait for an absent party before ending with the trees so far; null waits indefinitely.</param>
internal sealed class VerifiedTreeRun(int rounds, bool isSealed, TimeSpan? patience = null) : IRoundSubject
{
    /// <summary>The task's name, which owners list in <c>--allow</c>.</summary>
    public const string Subject = "joint-trees";

    /// <summary>Number of computing parties. One of them may be semi-honest.</summary>
    public const int Leaders = 3;

    public string Name => isSealed ? TreeDeclarations.Sealed : Subject;

    /// <summary>The trees as far as the server can read them.</summary>
    public static JointProgress TreesOf(SubjectState state) => LogOf(state).Progress;

    /// <exception cref="InvalidDataException">Coopetitive trees do not support the task.</exception>
    public SubjectState Begin(TableTask task, TreeSettings settings) => new(JointProgress.Begin(task, settings, isSealed));

    /// <summary>Upper bound on a round's vector length.</summary>
    public long LongestAnswer(TableTask task, TreeSettings settings)
    {
        long bins = new TreeInputs(task.Schema).Features.Sum(f => f.HasLevels ? f.Levels + 1L : settings.Bins + 1L);
        long levelRound = (3 * bins * TreeLoss.OutputsOf(task.Objective)) << (settings.Depth - 1);
        long keyRound = isSealed ? ModelKey.Words * RoundSpec.MaxParticipants : 0;
        return SignedResult.Overhead + Math.Max(JointBinning.LongestAnswer(task), Math.Max(levelRound, keyRound));
    }

    /// <summary>Number of protocol rounds if every tree reaches full depth, without the one that refines crowded bins.</summary>
    public int RoundsOf(TreeSettings settings) => checked((isSealed ? 4 : 2) + (rounds * settings.Depth));

    public TaskProgress? ProgressOf(SubjectState state) => new(LogOf(state).Last.Trees, rounds, "boosting round");

    /// <summary>Reports, after each tree, how many values have been revealed about the data.</summary>
    public SubjectReport Show(SubjectState state)
    {
        if (TreesOf(state).Trees is not { Round: > 0 } trees || trees.Growing[0].Depth > 0)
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

    public NextStep Next(SubjectState state)
    {
        // A sealed run ends with a blank round, in which the parties receive and save the last tree.
        var log = LogOf(state);
        bool isGrown = log.Last.Trees >= rounds;
        if (isGrown && (!isSealed || log.Last.Values.Length == 0))
        {
            return new NextStep.End(true, $"{log.Last.Trees} boosting rounds");
        }

        int length = SignedResult.Overhead + (isGrown ? 0 : log.Last.Next);
        var question = new SubjectQuestion(new SubjectTerms(isSealed ? Name : TreeDeclarations.Verified, state.Hash, length))
        {
            Exactly = log.Parties,
            TakesAll = true,
            PartiesLead = true,
            Without = patience is { } time ? new Abandonment(time, EndWithout(log.Last.Trees)) : null,
        };
        return new NextStep.Ask(question);
    }

    /// <summary>Applies the leaders' result, if all parties answered and it is well formed.</summary>
    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        var log = LogOf(state);
        TreeRun.RequireAll(order, sum);
        State after;
        try
        {
            after = JsonLog.Guard(Append);
        }
        catch (InvalidDataException e)
        {
            throw new UnusableSumException($"the leaders' result does not match this round ({e.InnerException?.Message ?? e.Message})");
        }

        var warnings = TreeWarnings.OfJoint(log.Progress, after.Log.Progress, isLast: after.Log.Last.Trees >= rounds);
        return new SubjectStep(after, new RoundTotals(0, 0, 0, 0, 0)) { Diagnostics = warnings };

        State Append()
        {
            var entry = SignedResult.FromVector(sum.Integers()) with { Parties = log.NeedsRollCall ? order.Participants : [] };
            if (entry is not { Trees: >= 0, Next: > 0 and <= TreeRun.MostValues })
            {
                throw new InvalidDataException("the next round's length is out of range");
            }

            return new State([.. state.Content.Span, .. entry.ToLine()], log.With(entry, key: null));
        }
    }

    private static VerifiedLog LogOf(SubjectState state) => (state as State)?.Log ?? VerifiedLog.Read(state.Content);

    /// <summary>Parties of a sealed run receive a tree only with the next round, so they may lack the last one.</summary>
    private NextStep.End EndWithout(int trees) =>
        new(
            trees > (isSealed ? 1 : 0),
            $"a party was offline for too long, so the model has {(isSealed ? "at most" : "only")} the first {trees} boosting rounds"
        );

    private sealed class State(byte[] content, VerifiedLog log) : SubjectState(content)
    {
        public VerifiedLog Log => log;
    }
}
