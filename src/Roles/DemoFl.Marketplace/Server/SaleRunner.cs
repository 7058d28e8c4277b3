using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace DemoFl.Marketplace.Desk;

/// <summary>Runs a <see cref="SaleWorkflow"/> for each open sale, and restarts it after a transient failure.</summary>
internal sealed class SaleRunner(
    SaleStore sales,
    RequestQueues questions,
    MemberPresence presence,
    MarketChain chain,
    TimeProvider clock,
    ILogger log
) : IAsyncDisposable
{
    /// <summary>Retry delay after a failure.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<string, Task> _running = [];

    /// <summary>Starts or resumes a sale.</summary>
    public void Begin(string sale) => _running.GetOrAdd(sale, id => Task.Run(() => KeepRunningAsync(id)));

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_running.Values);
        _stop.Dispose();
    }

    private async Task KeepRunningAsync(string id)
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await RunAsync(id);
                _running.TryRemove(id, out _);
                return;
            }
            catch (OperationCanceledException) when (_stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                // The failure may be transient, such as an unreachable Ethereum node or a full disk.
                if (TransientFailure.IsForeseen(e))
                {
                    log.SaleWaits(id, e.Message);
                }
                else
                {
                    log.TriesAgain(e);
                }

                await Task.Delay(Pause, clock, _stop.Token).ContinueWith(_ => { }, TaskScheduler.Default);
            }
        }
    }

    /// <summary>Publishes the names of a sale's offline participants while it runs.</summary>
    private async Task RunAsync(string id)
    {
        var sale = new SaleContext(id, sales, questions, presence, clock);
        await using var watch = clock.CreateTimer(_ => NameAway(sale), null, presence.Interval, presence.Interval);
        await new SaleWorkflow(sale, chain, clock, log).RunAsync(_stop.Token);
    }

    private void NameAway(SaleContext sale)
    {
        var silent = sale.Facts.Participants().Where(p => presence.SilenceOf(p.Account) > presence.Interval);
        string[] away = [.. silent.Select(p => p.Name)];
        try
        {
            sale.Change(f =>
                f.Stage > SaleStage.Training || away.SequenceEqual(f.Away ?? []) ? f : f with { Away = away is [] ? null : away }
            );
        }
        catch (Exception e) when (TransientFailure.IsForeseen(e))
        {
            log.SaleWaits(sale.Facts.Id, e.Message);
        }
    }
}
