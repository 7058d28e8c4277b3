using DemoFl.Identity;
using DemoFl.Institution;
using DemoFl.Institution.Journals;
using DemoFl.Market;
using DemoFl.Relay.Members;
using Microsoft.Extensions.Logging;

namespace DemoFl.Marketplace.Desk;

/// <summary>Runs a market's contract on a journal that the institutions replicate by consensus.</summary>
internal sealed class ReplicatedMarket : IAsyncDisposable
{
    private readonly IdentityKey _key;

    private ReplicatedMarket(IdentityKey key, AgreedChain chain, AgreedJournal journal)
    {
        _key = key;
        Chain = chain;
        Journal = journal;
    }

    public AgreedChain Chain { get; }

    public AgreedJournal Journal { get; }

    public static async Task<ReplicatedMarket> StartAsync(
        PeerList peers,
        Peer self,
        string keys,
        MarketSettings settings,
        bool beginsWithMajority,
        Action<ILoggingBuilder> logging
    )
    {
        var key = IdentityKey.Load(Path.Combine(keys, $"{self.Name}.key"));
        AgreedJournal? journal = null;
        var chain = new AgreedChain(TimeProvider.System, (line, stop) => journal!.AppendAsync(line, stop));
        try
        {
            var place = new PeerPlace
            {
                Peers = peers,
                Key = key,
                Folder = Path.Combine(settings.Folder, "agreed"),
                Address = settings.Address,
                Port = self.Address.Port,
            };
            journal = await AgreedJournal.StartAsync(place, "market", chain.Hear, logging, beginsWithMajority);
            return new ReplicatedMarket(key, chain, journal);
        }
        catch
        {
            chain.Dispose();
            key.Dispose();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Journal.DisposeAsync();
        Chain.Dispose();
        _key.Dispose();
    }
}
