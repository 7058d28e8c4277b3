using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Trees;

// A run that release 2 began, or that begins with one of its nodes, uses the unsigned rounds of JointTreeRun, unless it is sealed.
internal sealed partial class VerifiedTreeRun
{
    private readonly JointTreeRun _unsigned = new(rounds, patience);

    /// <summary>The trees as far as the server can read them, in either format.</summary>
    public static JointProgress TreesOf(SubjectState state) => IsUnsigned(state) ? JointState.Of(state).Progress : LogOf(state).Progress;

    public NextStep Next(SubjectState state)
    {
        if (!IsUnsigned(state))
        {
            return NextSigned(state);
        }

        var next = _unsigned.Next(state);
        return next is NextStep.End end ? end with { Reason = $"{end.Reason}, by the unverified protocol of release 2" } : next;
    }

    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum) =>
        order is SubjectOrder { Terms.Subject: JointTreeRun.Subject } ? _unsigned.Take(state, order, sum) : TakeSigned(state, order, sum);

    public TaskProgress? ProgressOf(SubjectState state) =>
        IsUnsigned(state) ? _unsigned.ProgressOf(state) : new(LogOf(state).Last.Trees, rounds, "boosting round");

    /// <summary>Whether the log continues in format 1.</summary>
    private static bool IsUnsigned(SubjectState state) =>
        state.Content.Span[JsonLog.HeaderOf(state.Content).Length..].StartsWith("{\"parties\""u8);

    /// <summary>The roll call of release 3 has no value. Release 2 has no roll call, and begins with its binning round.</summary>
    private SubjectQuestion WithFallbacks(SubjectQuestion rollCall, JointProgress progress) =>
        rollCall.WithFallback(SignedResult.Overhead) with
        {
            LegacyTerms = isSealed ? null : rollCall.Terms with { Subject = Name, Length = progress.Length },
        };
}
