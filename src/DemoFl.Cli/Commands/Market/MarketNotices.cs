using System.Net;

namespace DemoFl.Cli.Commands.Market;

/// <summary>Notices at the start of a market's server or member.</summary>
internal static class MarketNotices
{
    public static Diagnostic? OfAccess(IPAddress address, string? roster, bool isOpen) =>
        isOpen || roster is not null || IPAddress.IsLoopback(address)
            ? null
            : MarketCodes.NoRoster.Of(
                "this market has no roster, so anybody who reaches it can join and read its listings and sales. "
                    + "Give --roster, or --open if that is intended."
            );

    /// <summary>Asks for a backup at the first start, which is about to create the account's key.</summary>
    public static void AskForBackup(string folder, string keyFile, string atStake)
    {
        if (!File.Exists(Path.Combine(folder, keyFile)))
        {
            CommandContext.Current.Error.WriteLine($"Back up {folder} regularly: it holds the only keys to {atStake}.");
        }
    }
}
