using System.CommandLine;

namespace DemoFl.Cli.Commands.Market;

/// <summary><c>demofl market</c>: a marketplace for models trained on private data.</summary>
internal static class MarketCommand
{
    public static Command Create() =>
        new("market", "Buy models trained on others' private data, or get paid for training on yours.")
        {
            MarketDemo.Create(),
            MarketInvite.Create(),
            MarketJoin.Create(),
            MarketServe.Create(),
        };
}
