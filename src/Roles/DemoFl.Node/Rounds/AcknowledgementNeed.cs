using DemoFl.Privacy;

namespace DemoFl.Node.Rounds;

/// <summary>Decides whether a party waits for acknowledgements, although its leaders know its standing nonce. Thread-safe.</summary>
internal sealed class AcknowledgementNeed(TimeSpan longTraining)
{
    private volatile CheckedHead? _checked;

    /// <summary>True after a long training, and for a disclosure log that these leaders have yet to check for a rollback.</summary>
    public bool Applies(BookHead? head, LeaderSet? leaders, TimeSpan training) =>
        training > longTraining || (head is not null && Describe(head, leaders) != _checked);

    /// <summary>Notes that a vector may leave, so every leader has acknowledged this head, now or before.</summary>
    public void Passed(BookHead? head, LeaderSet? leaders)
    {
        if (head is not null)
        {
            _checked = Describe(head, leaders);
        }
    }

    private static CheckedHead Describe(BookHead head, LeaderSet? leaders) =>
        new(Hash256.Of(head.Book.Span), head.Entries, head.Mark, leaders?.Digest);

    private sealed record CheckedHead(Hash256 Log, int Entries, ulong Mark, Hash256? Leaders);
}
