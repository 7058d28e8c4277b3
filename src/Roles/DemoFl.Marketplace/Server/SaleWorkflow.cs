using DemoFl.Market;
using Microsoft.Extensions.Logging;
using Stage = DemoFl.Market.ModelMarket.Stage;

namespace DemoFl.Marketplace.Desk;

/// <summary>
/// Drives one sale to its end. Each action follows from the order's stage in the contract, so the workflow resumes after a restart, a
/// transaction of unknown outcome or a reorganisation.
/// </summary>
internal sealed class SaleWorkflow(SaleContext sale, MarketChain chain, TimeProvider clock, ILogger log)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Timers are limited to about seven weeks.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromDays(40);

    private ModelMarket Contract => sale.Request.HasGuarantees ? chain.Escrow.Funds : chain.First;

    public async Task RunAsync(CancellationToken stop)
    {
        while (sale.Facts.Stage is not (SaleStage.Paid or SaleStage.Ended))
        {
            var facts = sale.Facts;
            Stage? stage = facts.Number.IsZero ? null : await Contract.StageOfAsync(facts.Number, stop);
            if (stage is { } final and not (Stage.Offered or Stage.Training))
            {
                await ConcludeAsync(final, stop);
            }
            else if (facts.Stage == SaleStage.Stopped && stage is not null)
            {
                bool mayRefund = sale.Request.IsRefundable(sale.TimeLeft);
                await (mayRefund ? Contract.GiveBackAsync(chain.Aggregator, facts.Number, stop) : Task.Delay(Pause, clock, stop));
            }
            else if (sale.Request.Retirement is { } reason)
            {
                Abort(reason);
            }
            else if (sale.TimeLeft is var left && left > TimeSpan.Zero)
            {
                await AdvanceAsync(stage, left < LongestWait ? left : LongestWait, stop);
            }
            else
            {
                Abort("The deadline passed before the model was sold.");
            }
        }
    }

    private async Task AdvanceAsync(Stage? stage, TimeSpan limit, CancellationToken stop)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        end.CancelAfter(limit);
        try
        {
            await TakeStepAsync(stage, end.Token);
        }
        catch (Exception e) when (e is SaleFailedException or ContractRefusalException)
        {
            Abort(e.Message);
        }
        catch (ArgumentException)
        {
            Abort("A participant sent an invalid ciphertext.");
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested && !stop.IsCancellationRequested)
        {
            // The caller checks the deadline.
        }
    }

    private async Task TakeStepAsync(Stage? stage, CancellationToken stop)
    {
        if (stage is null)
        {
            await new SaleOpening(sale, chain.Aggregator).RunAsync(stop);
        }
        else if (stage == Stage.Offered)
        {
            await AcceptAsync(stop);
        }
        else
        {
            await chain.Escrow.SettleAsync(chain.Aggregator, sale.Facts.Number, await sale.TrainAsync(stop), stop);
        }
    }

    private async Task AcceptAsync(CancellationToken stop)
    {
        await sale.AskAllAsync<DoneAnswer>(sale.Facts.Consents.Select(c => c.ReadConsent().Owner), new AcceptQuestion(), stop);

        // The server's node may lag behind an owner's.
        for (int pauses = 30; await Contract.StageOfAsync(sale.Facts.Number, stop) == Stage.Offered; pauses--)
        {
            await Task.Delay(pauses > 0 ? Pause : throw new SaleFailedException("An owner did not accept in the contract."), clock, stop);
        }
    }

    /// <summary>Publishes the outcome, and so releases the model, only once it has enough confirmations.</summary>
    private async Task ConcludeAsync(Stage stage, CancellationToken stop)
    {
        if (await Contract.ConfirmedStageOfAsync(sale.Facts.Number, stop) != stage)
        {
            await Task.Delay(Pause, clock, stop);
            return;
        }

        string? reason = stage switch
        {
            Stage.Paid => null,
            Stage.Withheld => "The model missed the quality threshold and is not handed over. Only the minimum rewards were paid.",
            Stage.None => "A chain reorganisation undid the payment.",
            _ => sale.Facts.Reason ?? "The order was refunded.",
        };
        sale.Change(f => f with { Stage = stage == Stage.Paid ? SaleStage.Paid : SaleStage.Ended, Reason = reason, Away = null });
    }

    private void Abort(string reason)
    {
        log.SaleStopped(sale.Facts.Id, reason);
        sale.Change(f =>
            f with
            {
                Stage = f.Number.IsZero ? SaleStage.Ended : SaleStage.Stopped,
                Reason = f.Reason ?? reason,
                Away = null,
            }
        );
    }
}
