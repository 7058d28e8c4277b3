namespace DemoFl.Cli.Commands.Market;

/// <summary>Notices at the start of a market's server or member.</summary>
internal static class MarketNotices
{
    /// <summary>Asks for a backup at the first start, which is about to create the account's key.</summary>
    public static void AskForBackup(string folder, string keyFile, string atStake)
    {
        if (!File.Exists(Path.Combine(folder, keyFile)))
        {
            CommandContext.Current.Error.WriteLine($"Back up {folder} regularly: it holds the only keys to {atStake}.");
        }
    }
}
