using DemoFl.Market;
using DemoFl.Marketplace.Desk;
using DemoFl.Wire.Logging;
using Microsoft.Extensions.Logging;

namespace DemoFl.Marketplace.Members;

/// <summary>
/// A member's background worker: follows sale updates, acts on them and answers requests until it is disposed. Thread-safe.
/// </summary>
internal sealed class MemberWorker(MemberContext links, OwnerSide owner, BuyerSide buyer, KnownSales sales, TimeProvider clock, ILogger log)
    : IAsyncDisposable
{
    /// <summary>Reconnection delay.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Interval of heartbeats and of checks for overdue refunds.</summary>
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(8);

    /// <summary>Time for which a request waits for its sale's documents, which arrive by the other poll.</summary>
    private static readonly TimeSpan DocumentPatience = TimeSpan.FromMinutes(6);

    private readonly OwnerResponder _responder = new(links, owner);
    private readonly OwnRefusals _refusals = new(links, owner);
    private readonly CancellationTokenSource _stop = new();
    private readonly AsyncSignal _changed = new();
    private Task _running = Task.CompletedTask;
    private long _version;
    private string? _salesProblem = "Connecting to the market.",
        _answerProblem;

    /// <summary>The current connection error; null while the market is reachable.</summary>
    public string? Problem => _salesProblem ?? _answerProblem;

    public void Start()
    {
        var polling = Task.Run(() => RepeatAsync(PollSalesAsync, problem => _salesProblem = problem));
        var answering = Task.Run(() => RepeatAsync(AnswerAsync, problem => _answerProblem = problem));
        var keepingAlive = Task.Run(() => RepeatAsync(KeepAliveAsync, _ => { }));
        var refusing = Task.Run(() => RepeatAsync(SendRefusalsAsync, _ => { }));
        _running = Task.WhenAll(polling, answering, keepingAlive, refusing);
    }

    /// <summary>
    /// Waits for a state change or a timeout. Any different version counts, since a page may hold a higher one from before a restart.
    /// </summary>
    /// <returns>The version to pass to the next call.</returns>
    public Task<long> NewsAsync(long after, TimeSpan patience, CancellationToken stop) =>
        _changed.WhenAsync(() => Interlocked.Read(ref _version), version => version != after, patience, stop);

    /// <summary>Signals a state change.</summary>
    public void Ring()
    {
        Interlocked.Increment(ref _version);
        _changed.Ring();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        _stop.Dispose();
    }

    /// <summary>Connects to the market, then polls for sale updates and handles them.</summary>
    private async Task PollSalesAsync(CancellationToken stop)
    {
        await links.MeetAsync(stop);
        await owner.Listings.AnnounceAsync(stop);
        _refusals.Forget();
        _salesProblem = null;
        Ring();
        long version = 0,
            started = 0;
        while (true)
        {
            var news = await links.Client.SalesAsync(version, stop);
            if (version > 0 && news.Started != started)
            {
                // The server restarted between polls, so no call failed, but it has lost this member's listings. Reconnect.
                return;
            }

            started = news.Started;
            KnownSale[] changed = [.. news.Sales.Select(sales.Take).OfType<KnownSale>()];
            foreach (var own in changed.Where(sale => buyer.Find(sale.Id) is not null || owner.AgreedTo(sale.Id) is not null))
            {
                links.Folder.Keep(own.Facts);
            }

            foreach (var order in version == 0 ? buyer.Unsent(news.Sales, sales) : [])
            {
                await IsolateAsync(order.Sale, () => links.Client.AskAsync(order.Request, stop));
            }

            version = news.Version;
            Ring();
            foreach (var sale in changed)
            {
                await IsolateAsync(sale.Id, () => ReactAsync(sale, stop));
            }
        }
    }

    private async Task ReactAsync(KnownSale sale, CancellationToken stop)
    {
        await owner.ReactAsync(sale, stop);
        bool hadModel = buyer.Find(sale.Id)?.Weights is not null;
        await buyer.ReactAsync(sale, stop);
        if (!hadModel && buyer.Find(sale.Id) is { Weights: not null } delivered)
        {
            foreach (var warning in ModelWarnings.Of(sale, delivered))
            {
                log.Report(warning.Within(sale.Id) with { Text = $"Check the model of sale {sale.Id}. {warning.Text}" });
            }
        }

        Ring();
        if (sale.Facts.Stage is SaleStage.Paid or SaleStage.Ended)
        {
            _responder.Forget(sale.Id);
            await links.WithdrawAsync(links.FundsOf(sale.Request), stop);
            Ring();
        }
    }

    /// <summary>Follows every change, of a sale or of the owner's datasets and decisions.</summary>
    private async Task SendRefusalsAsync(CancellationToken stop)
    {
        long version = -1;
        while (true)
        {
            version = await NewsAsync(version, Timeout.InfiniteTimeSpan, stop);
            foreach (var sale in _salesProblem is null ? sales.All.Where(sale => sale.IsOpen) : [])
            {
                await IsolateAsync(sale.Id, () => _refusals.SendAsync(sale, stop));
            }
        }
    }

    /// <summary>Shows presence while both polls are busy, and claims overdue refunds even while the server is down.</summary>
    private async Task KeepAliveAsync(CancellationToken stop)
    {
        await Task.Delay(Heartbeat, clock, stop);
        foreach (var sale in links.HasMet ? sales.All : [])
        {
            await IsolateAsync(sale.Id, () => buyer.ReclaimAsync(sale, clock.GetUtcNow(), stop));
        }

        if (_salesProblem is null)
        {
            await links.Client.AnnounceAsync(new MemberFacts(links.Name), stop);
            if (owner.Listings.AreOutdated)
            {
                await owner.Listings.AnnounceAsync(stop);
            }
        }
    }

    private async Task IsolateAsync(string sale, Func<Task> action)
    {
        try
        {
            await action();
        }
        catch (Exception e) when (e is ArgumentException or InvalidDataException or ContractRefusalException)
        {
            // The failure affects only this sale; the others continue.
            log.PartFailed(sale, e.Message);
        }
    }

    private async Task AnswerAsync(CancellationToken stop)
    {
        while (!links.HasMet)
        {
            // Wait for the other loop to connect: signatures include the market's contract address.
            await NewsAsync(Interlocked.Read(ref _version), Pause, stop);
        }

        while (true)
        {
            var questions = await links.Client.QuestionsAsync(waits: _answerProblem is null, stop);
            await Parallel.ForEachAsync(questions, stop, async (asked, ct) =>
                await links.Client.AnswerAsync(asked.Id, await AnswerToAsync(asked, ct), ct)
            );
            if (Interlocked.Exchange(ref _answerProblem, null) is not null)
            {
                Ring();
            }
        }
    }

    private async Task<SaleAnswer> AnswerToAsync(AskedQuestion asked, CancellationToken stop)
    {
        try
        {
            bool needsTerms = asked.Question is not (ReadyQuestion or DrawQuestion or PayQuestion);
            KnownSale? Find() => sales.Find(asked.Sale) is { } known && (known.Agreed is not null || !needsTerms) ? known : null;
            var sale = await _changed.WhenAsync(Find, found => found is not null, DocumentPatience, stop);
            if (sale is null)
            {
                return new RefusalAnswer("It has received no valid terms for this sale.");
            }

            if (sale.Request.Buyer == links.Account)
            {
                return await buyer.AnswerAsync(sale, asked.Question, stop);
            }

            return await _responder.AnswerAsync(sale, asked.Question, stop);
        }
        catch (Exception e) when (e is SaleFailedException or ContractRefusalException)
        {
            log.PartFailed(asked.Sale, e.Message);
            return new RefusalAnswer(e.Message);
        }
        catch (Exception e)
            when (e
                    is ArgumentException
                        or AggregateException
                        or InvalidDataException
                        or FileNotFoundException
                        or DirectoryNotFoundException
            )
        {
            // The message may quote a cell value, so it is only logged locally.
            log.PartFailed(asked.Sale, e.Message);
            return new RefusalAnswer("The request is invalid, or its data or key has changed since it agreed. See its log.");
        }
    }

    private void Tell(Exception problem)
    {
        if (TransientFailure.IsForeseen(problem))
        {
            log.MarketIsAway(problem.Message);
        }
        else
        {
            log.TriesAgain(problem);
        }
    }

    private async Task RepeatAsync(Func<CancellationToken, Task> loop, Action<string> report)
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await loop(_stop.Token);
            }
            catch (OperationCanceledException) when (_stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                // Retry after any exception: if this loop ended, other members' sales would stall.
                string problem = TransientFailure.IsForeseen(e) ? e.Message : "Internal error. See the log.";
                if (Problem != problem)
                {
                    Tell(e);
                }

                report(problem);
                Ring();
                await Task.Delay(Pause, clock, _stop.Token).ContinueWith(_ => { }, TaskScheduler.Default);
            }
        }
    }
}
