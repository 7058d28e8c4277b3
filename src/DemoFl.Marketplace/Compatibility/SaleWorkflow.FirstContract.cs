using System.Numerics;
using Stage = DemoFl.Market.ModelMarket.Stage;

namespace DemoFl.Marketplace.Desk;

internal sealed partial class SaleWorkflow
{
    private async Task OnFirstContractAsync(Stage? stage, CancellationToken stop)
    {
        if (stage != Stage.Training)
        {
            await (stage is null ? sale.WhenAsync(f => f.Stage != SaleStage.Asking, stop) : Task.Delay(Pause, clock, stop));
            return;
        }

        var number = sale.Facts.Number;
        var found = await sale.TrainAsync(error => Contract.CheckAsync(chain.Aggregator, number, error.Steps, error.Error, stop), stop);

        // The last report pays out. The aggregator sends it alone, so that its gas estimate includes the payout.
        if (await Contract.StageOfAsync(number, stop) == Stage.Training)
        {
            await Contract.FinishAsync(
                chain.Aggregator,
                number,
                found.First,
                found.Last,
                [.. found.Others.Select(o => (BigInteger)o)],
                stop
            );
        }

        // Sending the report again would only cost gas.
        while (await Contract.StageOfAsync(number, stop) == Stage.Training)
        {
            await Task.Delay(Pause, clock, stop);
        }
    }
}
