namespace DemoFl.Protocol;

/// <summary>
/// A line of a record in which each one has its number and the SHA-256 of the one before it, so that a line which is changed, added or taken out shows.
/// Lines cut off at the end leave no trace. The default is the place before the first line.
/// </summary>
/// <param name="Number">From 1, without gaps.</param>
/// <param name="Hash">SHA-256 of the line's bytes, without the line break.</param>
internal readonly record struct ChainLink(long Number, Hash256 Hash)
{
    /// <summary>The place of the line that is written behind this one.</summary>
    /// <param name="line">Its bytes, without the line break.</param>
    public ChainLink Then(ReadOnlySpan<byte> line) => new(Number + 1, Hash256.Of(line));

    /// <summary>What is wrong with a line that stands behind this one, continuing "FILE:ROW: ", or null.</summary>
    /// <param name="number">The line's own number.</param>
    /// <param name="previous">What it says is the SHA-256 of the one before it.</param>
    public string? Objection(long number, Hash256 previous) =>
        number != Number + 1 ? $"this is line {number} and follows line {Number}"
        : previous == Hash ? null
        : Number == 0 ? "there was a line before the first one"
        : $"line {Number}, before it, is not as it was written";
}
