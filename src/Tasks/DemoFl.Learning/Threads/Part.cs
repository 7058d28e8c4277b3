namespace DemoFl.Learning;

/// <summary>One of the parts into which a team cuts its work.</summary>
/// <param name="Index">Which one, from 0.</param>
/// <param name="Count">How many there are.</param>
/// <param name="Memory">What the thread that does it may write in.</param>
internal readonly record struct Part(int Index, int Count, ThreadMemory Memory)
{
    /// <summary>This part's share of so many units of work: from Begin up to, and without, End. The shares of all parts are everything, once.</summary>
    public (int Begin, int End) Of(int units) =>
        ((int)((long)units * Index / Count), (int)((long)units * (Index + 1) / Count));
}

/// <summary>Does one part of the work that the state describes. No part may need what another one writes.</summary>
internal delegate void PartialWork<TState>(in TState state, in Part part);
