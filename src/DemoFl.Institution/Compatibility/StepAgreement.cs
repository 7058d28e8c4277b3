using DemoFl.Coordinator.Storage;
using DemoFl.Identity;
using DemoFl.Ledger;
using DemoFl.Mesh.Links;
using DemoFl.Protocol;
using DemoFl.Relay.Members;
using DemoFl.V1;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace DemoFl.Institution.Ledgers;

/// <summary>
/// Chooses between a job's terms and the <see cref="LedgerMemberSettings.EarlierTerms"/> of an earlier release. All peers
/// greet with the earlier terms and announce their choice in their heartbeats. The choice precedes the first gradient, because starting
/// again under other terms would spend that gradient's epsilon twice.
/// </summary>
internal static class StepAgreement
{
    /// <summary>The values of <see cref="Standing.LedgerStep"/>. Release 3 does not send the field.</summary>
    private const uint AsGreeted = 0,
        Undecided = 1,
        Newer = 2;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>The heartbeat's value for a member that has its terms.</summary>
    public static uint AnnouncementOf(LedgerMemberSettings settings)
    {
        if (settings.EarlierTerms is not { } earlier || earlier.Hash == settings.Terms.Hash)
        {
            return AsGreeted;
        }

        return settings.Terms.IsAdaptive ? new AdaptiveVote(settings.Terms, earlier).FinalAnnouncement : Newer;
    }

    /// <summary>The folder's terms; else those of a peer that has chosen; else the newer ones, once every peer knows them.</summary>
    /// <param name="settings">This institution's settings.</param>
    /// <param name="waits">Receives the addresses of the listener and its pages, if the peers must be asked.</param>
    /// <param name="logging">Where log lines go.</param>
    /// <param name="stop">Ends the wait, with the result null.</param>
    public static async Task<LedgerTerms?> ChooseAsync(
        LedgerMemberSettings settings,
        Action<Uri, Uri?> waits,
        Action<ILoggingBuilder> logging,
        CancellationToken stop
    )
    {
        if (settings.EarlierTerms is not { } earlier)
        {
            return settings.Terms;
        }

        if (new LedgerFolder(Path.Combine(settings.Folder, LedgerMember.FolderName)) is { Exists: true } stored)
        {
            return stored.States().First().Terms.Hash == earlier.Hash ? earlier : settings.Terms;
        }

        Directory.CreateDirectory(settings.Folder);
        using var closing = new CancellationTokenSource();
        await using var host = new PeerHost(settings, LedgerMember.GreetingOf(settings), settings.Reaches, LoggerFactory.Create(logging));
        try
        {
            var vote = settings.Terms.IsAdaptive ? new AdaptiveVote(settings.Terms, earlier) : null;
            long began = TimeProvider.System.GetTimestamp();
            host.Others.LedgerStep = vote?.Announcement ?? Undecided;
            await host.ListenAsync((keys, greeting) => new HeartbeatService(keys, greeting, host.Others, closing.Token), logging);
            waits(host.Listener.Address, host.Listener.Pages);
            host.Others.Start();
            while (!stop.IsCancellationRequested)
            {
                uint[] heard = host.Others.LedgerSteps;
                var chosen = vote is null ? ChooseDecaying(settings, heard) : vote.Hear(heard, TimeProvider.System.GetElapsedTime(began));
                if (chosen is not null)
                {
                    return chosen;
                }

                host.Others.LedgerStep = vote?.Announcement ?? Undecided;
                await Task.Delay(PollInterval, CancellationToken.None);
            }

            return null;
        }
        finally
        {
            await closing.CancelAsync();
        }
    }

    private static LedgerTerms? ChooseDecaying(LedgerMemberSettings settings, uint[] heard)
    {
        if (heard.Contains(AsGreeted) && !heard.Contains(Newer))
        {
            return settings.EarlierTerms;
        }

        return heard.Contains(Newer) || heard.Length + 1 == settings.Terms.Holders.Length ? settings.Terms : null;
    }

    /// <summary>Hears only heartbeats. Peers that have begun repeat their other messages.</summary>
    [BindServiceMethod(typeof(LedgerService), nameof(LedgerService.Bind))]
    private sealed class HeartbeatService(PinnedKeys keys, Greeting greeting, PeerNetwork others, CancellationToken closing)
        : PeerService(keys, greeting, others, closing)
    {
        protected override ValueTask TakeAsync(NodeId caller, Word word) => ValueTask.CompletedTask;

        protected override Task<ModelSnapshot?> FindAsync(NodeId caller, ParametersRequest request) =>
            Task.FromResult<ModelSnapshot?>(null);
    }
}
