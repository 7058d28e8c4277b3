using DemoFl.Market;

namespace DemoFl.Marketplace.Desk;

/// <summary>Questions that wait for answers, a tray for each member: members come and fetch them, since nobody can call into a hospital. Thread-safe.</summary>
internal sealed class QuestionTrays
{
    /// <summary>At once: those that come after them wait their turn.</summary>
    private const int MostAtOnce = 16;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Waiting> _waiting = [];
    private readonly Bell _bell = new();
    private long _asked;

    /// <summary>Those who take part in a sale.</summary>
    public ISaleParties PartiesOf(string sale) => new Parties(this, sale);

    /// <summary>What somebody is asked, the oldest first.</summary>
    public Task<IReadOnlyList<AskedQuestion>> ForAsync(Account who, TimeSpan patience, CancellationToken stop) => _bell.WhenAsync(() => For(who), there => there.Count > 0, patience, stop);

    /// <summary>Hands in an answer. Its question is gone at once: whoever answered comes back for more, maybe before whoever asked has woken.</summary>
    /// <returns>False where nobody waits for it any more.</returns>
    public bool Answer(Account who, string id, SaleAnswer answer)
    {
        lock (_gate)
        {
            return _waiting.TryGetValue(id, out var waiting) && waiting.Who == who && _waiting.Remove(id) && waiting.Answer.TrySetResult(answer);
        }
    }

    private IReadOnlyList<AskedQuestion> For(Account who)
    {
        lock (_gate)
        {
            return [.. _waiting.Values.Where(w => w.Who == who).OrderBy(w => w.Number).Take(MostAtOnce).Select(w => w.Asked)];
        }
    }

    private async Task<SaleAnswer> AskAsync(string sale, Account who, SaleQuestion question, CancellationToken stop)
    {
        Waiting waiting;
        lock (_gate)
        {
            long number = ++_asked;
            string id = $"{sale}-{number}";
            waiting = new Waiting(number, who, new AskedQuestion(id, sale, question), new TaskCompletionSource<SaleAnswer>(TaskCreationOptions.RunContinuationsAsynchronously));
            _waiting.Add(id, waiting);
        }

        _bell.Ring();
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

    private sealed class Parties(QuestionTrays trays, string sale) : ISaleParties
    {
        public Task<SaleAnswer> AskAsync(Account who, SaleQuestion question, CancellationToken stop) => trays.AskAsync(sale, who, question, stop);
    }

    private sealed record Waiting(long Number, Account Who, AskedQuestion Asked, TaskCompletionSource<SaleAnswer> Answer);
}
