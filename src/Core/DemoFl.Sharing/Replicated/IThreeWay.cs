namespace DemoFl.Sharing.Replicated;

/// <summary>
/// A party's channels in a three-party computation. They must be ordered, confidential and authenticated. Messages are never empty.
/// </summary>
internal interface IThreeWay
{
    /// <summary>
    /// Runs one communication round with either or both neighbours and returns their messages. All parties call it in lockstep.
    /// </summary>
    /// <param name="toPrevious">The message to the previous party, or null.</param>
    /// <param name="toNext">The message to the next party, or null.</param>
    /// <param name="fromPrevious">Whether to expect a message from the previous party.</param>
    /// <param name="fromNext">Whether to expect a message from the next party.</param>
    ValueTask<(ReadOnlyMemory<byte> FromPrevious, ReadOnlyMemory<byte> FromNext)> ExchangeAsync(
        byte[]? toPrevious,
        byte[]? toNext,
        bool fromPrevious,
        bool fromNext
    );
}
