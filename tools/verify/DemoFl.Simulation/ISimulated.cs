namespace DemoFl.Simulation;

/// <summary>A simulation that ran to its end, or to the promise that it broke; as text, for people.</summary>
internal interface ISimulated
{
    ulong Seed { get; }

    Exception? Violation { get; }

    Trace Trace { get; }

    Tally Tally { get; }

    /// <summary>The number of its events.</summary>
    long Happened { get; }

    /// <summary>How it ended, for counting.</summary>
    string Ending { get; }
}
