using DemoFl.Market;

namespace DemoFl.Marketplace.Desk;

/// <summary>
/// Per-member queues of pending requests. Members poll them, because their firewalls block inbound connections. Thread-safe.
/// </summary>
internal sealed class RequestQueues
{
    /// <summary>Maximum requests returned per poll.</summary>
    private const int MostAtOnce = 16;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Waiting> _waiting = [];
    private readonly AsyncSignal _changed = new();
    private long _asked;

    /// <summary>Transport to a sale's participants.</summary>
    public ISaleParties PartiesOf(string sale) => new Parties(this, sale);

    /// <summary>Long-polls a member's pending requests, oldest first.</summary>
    public Task<IReadOnlyList<AskedQuestion>> ForAsync(Account who, TimeSpan patience, CancellationToken stop) =>
        _changed.WhenAsync(() => For(who), there => there.Count > 0, patience, stop);

    /// <summary>
    /// Delivers a response. The request is removed at once, since the member may poll again before the requester resumes.
    /// </summary>
    /// <returns>False if the request is no longer pending.</returns>
    public bool Answer(Account who, string id, SaleAnswer answer)
    {
        lock (_gate)
        {
            return _waiting.TryGetValue(id, out var waiting)
                && waiting.Who == who
                && _waiting.Remove(id)
                && waiting.Answer.TrySetResult(answer);
        }
    }

    private IReadOnlyList<AskedQuestion> For(Account who)
    {
        lock (_gate)
        {
            var oldestFirst = _waiting.Values.Where(w => w.Who == who).OrderBy(w => w.Number);
            return [.. oldestFirst.Take(MostAtOnce).Select(w => w.Asked)];
        }
    }

    private async Task<SaleAnswer> AskAsync(string sale, Account who, SaleQuestion question, CancellationToken stop)
    {
        Waiting waiting;
        lock (_gate)
        {
            long number = ++_asked;

            // Unique across restarts, so that a late response is never taken for that of another request.
            string id = $"{sale}-{Guid.NewGuid():N}";
            waiting = new Waiting(
                number,
                who,
                new AskedQuestion(id, sale, question),
                new TaskCompletionSource<SaleAnswer>(TaskCreationOptions.RunContinuationsAsynchronously)
            );
            _waiting.Add(id, waiting);
        }

        _changed.Ring();
        try
        {
            return await waiting.Answer.Task.WaitAsync(stop);
        }
        finally
        {
            lock (_gate)
            {
                _waiting.Remove(waiting.Asked.Id);
            }
        }
    }

    private sealed class Parties(RequestQueues queues, string sale) : ISaleParties
    {
        public Task<SaleAnswer> AskAsync(Account who, SaleQuestion question, CancellationToken stop) =>
            queues.AskAsync(sale, who, question, stop);
    }

    private sealed record Waiting(long Number, Account Who, AskedQuestion Asked, TaskCompletionSource<SaleAnswer> Answer);
}
