namespace DemoFl.Simulation;

/// <summary>One call of a party's trainer. It runs on while its node is disconnected.</summary>
/// <param name="request">The request that it began for.</param>
/// <param name="words">The update, unless the round's encoding makes it.</param>
/// <param name="begins">In the simulation's time.</param>
/// <param name="length">How long it takes.</param>
internal sealed class LocalTraining(RoundOrder request, ulong[] words, TimeSpan begins, TimeSpan length)
{
    public RoundOrder Request => request;

    public ulong[] Words => words;

    public TimeSpan Ends { get; private set; } = begins + length;

    /// <summary>The time that the trainer has spent on it, once it has ended.</summary>
    public TimeSpan Cost => Ends - begins;

    public void Cancel(TimeSpan now) => Ends = now < Ends ? now : Ends;
}
