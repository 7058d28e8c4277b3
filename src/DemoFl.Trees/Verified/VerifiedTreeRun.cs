using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Trees;

/// <summary>Coopetitive trees, coordinator side. It only stores and forwards the results that leaders have signed.</summary>
/// <param name="rounds">Number of boosting rounds.</param>
/// <param name="isSealed">Whether results are encrypted for the parties, so that the server does not get the model.</param>
/// <param name="patience">Time to wait for an absent party before ending with the trees so far; null waits indefinitely.</param>
internal sealed partial class VerifiedTreeRun(int rounds, bool isSealed, TimeSpan? patience = null) : IRoundSubject
{
    public string Name => isSealed ? TreeDeclarations.Sealed : JointTreeRun.Subject;

    /// <exception cref="InvalidDataException">Coopetitive trees do not support the task.</exception>
    public SubjectState Begin(TableTask task, TreeSettings settings) => new(JointProgress.Begin(task, settings, isSealed));

    /// <summary>Upper bound on a round's vector length.</summary>
    public long LongestAnswer(TableTask task, TreeSettings settings) =>
        SignedResult.Overhead
        + Math.Max(
            Math.Max(JointTreeRun.LongestAnswer(task, settings), JointBinning.LongestAnswer(task)),
            isSealed ? ModelKey.Words * RoundSpec.MaxParticipants : 0
        );

    /// <summary>Number of protocol rounds if every tree reaches full depth, without the one that refines crowded bins.</summary>
    public int RoundsOf(TreeSettings settings) => checked((isSealed ? 4 : 2) + (rounds * settings.Depth));

    public SubjectReport Show(SubjectState state) => Report(TreesOf(state));

    /// <summary>Applies the leaders' result, if all parties answered and it is well formed.</summary>
    internal static SubjectStep Step(RoundOrder order, RoundSum sum, Func<SubjectState> next)
    {
        TreeRun.RequireAll(order, sum);
        try
        {
            return new SubjectStep(JsonLog.Guard(next), new RoundTotals(0, 0, 0, 0, 0));
        }
        catch (InvalidDataException e)
        {
            throw new UnusableSumException($"the leaders' result does not match this round ({e.InnerException?.Message ?? e.Message})");
        }
    }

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

    private NextStep NextSigned(SubjectState state)
    {
        // A sealed run ends with a blank round, in which the parties receive and save the last tree.
        var log = LogOf(state);
        bool isGrown = log.Last.Trees >= rounds;
        if (isGrown && (!isSealed || log.Last.Values.Length == 0))
        {
            return new NextStep.End(true, $"{log.Last.Trees} boosting rounds");
        }

        int length = log.NeedsRollCall ? VerifiedLog.AdaptiveRollCall : SignedResult.Overhead + (isGrown ? 0 : log.Last.Next);
        var question = new SubjectQuestion(new SubjectTerms(isSealed ? Name : TreeDeclarations.Verified, state.Hash, length))
        {
            Exactly = log.Parties,
            TakesAll = true,
            PartiesLead = true,
            Without = patience is { } time ? new Abandonment(time, EndWithout(log.Last.Trees)) : null,
        };
        return new NextStep.Ask(log.NeedsRollCall ? WithFallbacks(question, log.Progress) : question);
    }

    private SubjectStep TakeSigned(SubjectState state, RoundOrder order, RoundSum sum)
    {
        var log = LogOf(state);
        var step = Step(order, sum, () =>
        {
            var entry = SignedResult.FromVector(sum.Integers()) with { Parties = log.NeedsRollCall ? order.Participants : [] };
            if (entry is not { Trees: >= 0, Next: > 0 and <= TreeRun.MostValues })
            {
                throw new InvalidDataException("the next round's length is out of range");
            }

            return new State([.. state.Content.Span, .. entry.ToLine()], log.With(entry, key: null));
        });
        var after = LogOf(step.State);
        return step with { Diagnostics = TreeWarnings.OfJoint(log.Progress, after.Progress, isLast: after.Last.Trees >= rounds) };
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
