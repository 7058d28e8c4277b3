namespace DemoFl.Marketplace.Members;

/// <summary>
/// Keeps the market's listings of an owner equal to the datasets in its folder. The folder decides: a change that the market has missed
/// is announced when it answers again. Thread-safe.
/// </summary>
internal sealed class OwnListings(MemberContext links, Func<IEnumerable<OwnTable>> tables) : IDisposable
{
    /// <summary>One announcement at a time, so that an earlier one cannot list a withdrawn dataset again.</summary>
    private readonly SemaphoreSlim _turn = new(1);

    private volatile bool _areOutdated;

    /// <summary>Whether the market may have missed a change.</summary>
    public bool AreOutdated => _areOutdated;

    /// <summary>Lists every dataset, and removes the owner's other listings.</summary>
    /// <exception cref="MarketAwayException">The market does not answer.</exception>
    /// <exception cref="InvalidDataException">The market rejects a listing.</exception>
    public async Task AnnounceAsync(CancellationToken stop)
    {
        await _turn.WaitAsync(stop);
        try
        {
            _areOutdated = true;
            OwnTable[] shared = [.. tables()];
            var listed = (await links.Client.TablesAsync(stop)).Where(listing => listing.Owner == links.Account);
            foreach (var withdrawn in listed.ExceptBy(shared.Select(table => table.Id), listing => listing.Id))
            {
                await links.Client.WithdrawAsync(withdrawn.Id, stop);
            }

            foreach (var table in shared)
            {
                await links.Client.ShareAsync(table.Shown(), stop);
            }

            _areOutdated = false;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Announces a change now if the market answers, and otherwise leaves that to the member's worker.</summary>
    /// <exception cref="InvalidDataException">The market rejects a listing.</exception>
    public async Task AnnounceIfReachableAsync(CancellationToken stop)
    {
        try
        {
            await AnnounceAsync(stop);
        }
        catch (MarketAwayException)
        {
            // The change is stored, so reporting a failure would make the owner repeat it, or believe that it does not hold.
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _turn.Dispose();
}
