using DemoFl.Ledger;
using DemoFl.Privacy;

namespace DemoFl.Hosting.Ledgers;

/// <summary>Turns the failures that abort a ledger run into command-line errors.</summary>
internal static class LedgerFailure
{
    /// <exception cref="CliException">Too many parties are Byzantine, or the privacy budget is exhausted.</exception>
    public static async Task ExplainAsync(Task running)
    {
        try
        {
            await running;
        }
        catch (Exception e) when (e is LedgerBrokenException or BookRefusalException)
        {
            throw new CliException(e is BookRefusalException ? $"This party stops sending: {e.Message}." : e.Message, ExitCode.Failed, e);
        }
    }
}
