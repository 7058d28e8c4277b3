using System.Diagnostics;

namespace DemoFl.Wire.Tracing;

/// <summary>Something that was done in a round, and is over. Tags are for people with access to the collector: never a key, a share, a token or an update.</summary>
/// <param name="Name">What was done, in a word.</param>
/// <param name="Began">When.</param>
/// <param name="Took">How long.</param>
internal readonly record struct RoundSpan(string Name, DateTimeOffset Began, TimeSpan Took)
{
    /// <summary>Its own id where others hang on it; drawn without.</summary>
    public ActivitySpanId Id { get; init; }

    /// <summary>What it is part of; nothing for the whole round.</summary>
    public ActivitySpanId Parent { get; init; }

    /// <summary>More about it.</summary>
    public IEnumerable<KeyValuePair<string, object?>> Tags { get; init; } = [];

    /// <summary>It came to nothing.</summary>
    public bool Failed { get; init; }
}
