using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Trees;

/// <summary>
/// Coopetitive trees, coordinator side. It only stores and forwards the results that leaders have signed. A run that release 2 began, or
/// that begins with one of its nodes, uses the rounds of <see cref="JointTreeRun"/> instead, unless it is sealed.
/// </summary>
/// <param name="rounds">Number of boosting rounds.</param>
/// <param name="isSealed">Whether results are encrypted for the parties, so that the server does not get the model.</param>
/// <param name="patience">Time to wait for an absent party before ending with the trees so far; null waits indefinitely.</param>
internal sealed class VerifiedTreeRun(int rounds, bool isSealed, TimeSpan? patience = null) : IRoundSubject
{
    private readonly JointTreeRun _release2 = new(rounds, patience);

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

    public NextStep Next(SubjectState state)
    {
        if (VerifiedLog.IsRelease2(state.Content))
        {
            var next = _release2.Next(state);
            return next is NextStep.End end ? end with { Reason = $"{end.Reason}, by the unverified protocol of release 2" } : next;
        }

        // A sealed run ends with a blank round, in which the parties receive and save the last tree.
        var log = LogOf(state);
        bool isGrown = log.Last.Trees >= rounds;
        if (isGrown && (!isSealed || log.Last.Values.Length == 0))
        {
            return new NextStep.End(true, $"{log.Last.Trees} boosting rounds");
        }

        int length = SignedResult.Overhead + (isGrown ? 0 : log.Last.Next);
        var terms = new SubjectTerms(isSealed ? Name : TreeDeclarations.Verified, state.Hash, length);
        return new NextStep.Ask(
            new SubjectQuestion(log.NeedsRollCall ? terms with { Length = VerifiedLog.AdaptiveRollCall } : terms)
            {
                Release3Terms = log.NeedsRollCall ? terms : null,
                Release3Drawback = TreeWarnings.Release3Drawback,
                Exactly = log.Parties,
                TakesAll = true,
                PartiesLead = true,
                LegacyTerms =
                    log.NeedsRollCall && !isSealed ? new SubjectTerms(Name, state.Hash, JointTreeRun.LengthOf(log.Progress)) : null,
                Without = patience is { } time ? new Abandonment(time, EndWithout(log.Last.Trees)) : null,
            }
        );
    }

    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        if (order is SubjectOrder { Terms.Subject: JointTreeRun.Subject })
        {
            return _release2.Take(state, order, sum);
        }

        var log = LogOf(state);
        var step = JointTreeRun.Step(order, sum, () =>
        {
            var entry = SignedResult.FromVector(sum.Integers()) with { Parties = log.NeedsRollCall ? order.Participants : [] };
            return entry is { Trees: >= 0, Next: > 0 and <= TreeRun.MostValues }
                ? new State([.. state.Content.Span, .. entry.ToLine()], log.With(entry, key: null))
                : throw new InvalidDataException("the next round's length is out of range");
        });
        var after = LogOf(step.State);
        return step with { Notice = TreeWarnings.OfJoint(log.Progress, after.Progress, isLast: after.Last.Trees >= rounds) };
    }

    public TaskProgress? ProgressOf(SubjectState state) =>
        VerifiedLog.IsRelease2(state.Content) ? _release2.ProgressOf(state) : new(LogOf(state).Last.Trees, rounds, "boosting round");

    public SubjectReport Show(SubjectState state) => JointTreeRun.Report(TreesOf(state));

    /// <summary>The trees as far as the server can read them, in either format.</summary>
    public static JointProgress TreesOf(SubjectState state) =>
        VerifiedLog.IsRelease2(state.Content) ? JointState.Of(state).Progress : LogOf(state).Progress;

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
