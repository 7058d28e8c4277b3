namespace DemoFl.Protocol;

/// <summary>
/// How far a process has come in a run. Outlives a lost connection: a node that forgot would let a server play a round, or a term, twice.
/// </summary>
/// <param name="LastRound">The highest round opened.</param>
/// <param name="LastTerm">The highest term whose leaders were announced.</param>
/// <param name="Agreed">
/// The sum that this node has as a leader of a round whose end it has not heard of, and whose intersection all leaders have signed: a coordinator that
/// was restarted asks for it. The host keeps what it is made of.
/// </param>
internal readonly record struct NodeMemory(Round LastRound, Term LastTerm, NodeEffect.ReleaseSum? Agreed = null)
{
    /// <summary>Whether round 0 was opened; <see cref="LastRound"/> is 0 both before and after.</summary>
    internal bool HadRoundZero { get; init; }
}
