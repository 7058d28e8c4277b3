using DemoFl.Node;
using DemoFl.Protocol;
using DemoFl.Relay;

namespace DemoFl.Institution;

/// <summary>What an institution's operator would want to see, wherever the coordinator is.</summary>
internal abstract record InstitutionEvent
{
    private InstitutionEvent()
    {
    }

    /// <summary>Another institution coordinates than before, or this one does.</summary>
    public sealed record Follows(string Coordinator, bool IsSelf) : InstitutionEvent;

    /// <summary>These lead, by their votes and by everybody's agreement; names in slot order.</summary>
    public sealed record LeadersAgreed(Term Term, IReadOnlyList<string> Leaders) : InstitutionEvent;

    /// <summary>
    /// A round is committed, here as everywhere. Loss and accuracy are this institution's own judgement on its held-out examples, NaN without any, and
    /// where the model was superseded before it could be judged.
    /// </summary>
    public sealed record RoundAgreed(Round Round, RoundResult Result, double Loss, double Accuracy) : InstitutionEvent
    {
        /// <summary>The progress of a task that has its own unit, such as trees.</summary>
        internal Learning.TaskProgress? Progress { get; init; }
    }

    /// <summary>
    /// This institution began with an empty folder, and waits: for all others, if nothing was ever agreed on, or else to be admitted by a majority of them. Until then it neither
    /// votes nor coordinates.
    /// </summary>
    public sealed record WaitsToCount : InstitutionEvent;

    /// <summary>This institution began with an empty folder, and votes and may coordinate from now on.</summary>
    public sealed record Counts : InstitutionEvent;

    /// <summary>The folder has less than this member once acknowledged. It is no voter until <see cref="Counts"/>.</summary>
    /// <param name="Witness">The name of the peer that remembers more.</param>
    /// <param name="Stored">The last log index in the folder.</param>
    /// <param name="Acknowledged">The last log index that the peer remembers.</param>
    public sealed record RolledBack(string Witness, long Stored, long Acknowledged) : InstitutionEvent;

    /// <summary>Whom this institution reaches has changed; names.</summary>
    public sealed record Reaches(IReadOnlyList<string> Institutions) : InstitutionEvent;
}

/// <summary>
/// Watches an institution: its own events, those of its node, and, while it coordinates, those of the run. Calls may come from several threads, must return
/// quickly and not throw.
/// </summary>
internal interface IInstitutionObserver : IRunObserver, INodeObserver
{
    /// <summary>Something happened.</summary>
    void On(InstitutionEvent happened);
}
