using DemoFl.Identity;
using DemoFl.Node.Connections;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Hosting.Kits;

/// <summary>Asks the servers for the roster in force, because the organiser's folder may be an older copy.</summary>
internal static class PublishedRosters
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    /// <summary>The verified roster of each server that answers.</summary>
    /// <exception cref="CliException">A server has a newer version than all of these and the folder, and does not send it.</exception>
    public static async Task<SignedRoster[]> FetchAsync(Organiser organiser, Func<Uri, ServerConnection> connect, CancellationToken stop)
    {
        var own = organiser.Previous!;
        using var key = IdentityKey.Load(organiser.KeyPath);
        var receipts = await Task.WhenAll(organiser.Servers.Select(AskAsync));
        SignedRoster[] rosters = [.. receipts.Select(receipt => own.ParseSuccessor(receipt.Roster, out _)).OfType<SignedRoster>()];
        ulong newest = receipts.Max(receipt => receipt.Version);
        if (newest > (ulong)rosters.Append(own).Max(roster => roster.Version))
        {
            throw new CliException(
                $"A server has roster version {newest}, which this folder lacks, and cannot send it. "
                    + $"Copy the file in its folder run/rosters over {organiser.RosterPath} "
                    + "and review the changes with --dry-run."
            );
        }

        return rosters;

        async Task<RosterReceipt> AskAsync(Uri url)
        {
            using var server = connect(url);
            try
            {
                var client = new Rosters.RostersClient(new GuardedInvoker(server.Control));
                var call = new CallOptions(deadline: DateTime.UtcNow + Patience, cancellationToken: stop);
                var receipt = await client.PublishAsync(new RosterPublication(), call);
                return await client.PublishAsync(RosterMessages.RequestFor(own.Content.Federation, receipt.Version, key), call);
            }
            catch (RpcException)
            {
                // Publishing reports an unreachable server.
                stop.ThrowIfCancellationRequested();
                return new RosterReceipt();
            }
        }
    }
}
