using DemoFl.Identity;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Relay.Access;

/// <summary>Takes new versions of the signed roster from any caller, and shows it to its organiser, also on a follower.</summary>
[BindServiceMethod(typeof(RosterService), nameof(Bind))]
internal sealed class RosterService(ServerSettings settings) : Rosters.RostersBase
{
    private const string Unsigned = "This server has no signed roster. Restart it with --roster and the signed file.";

    /// <summary>Called by the gRPC host, which finds it by its signature.</summary>
    public static void Bind(ServiceBinderBase binder, Rosters.RostersBase? service) =>
        Rosters.BindService(new GuardedBinder(binder), service);

    public override Task<RosterReceipt> Publish(RosterPublication request, ServerCallContext context)
    {
        var store = settings.Rosters ?? throw new RpcException(new Status(StatusCode.InvalidArgument, Unsigned));
        if (!request.Proof.IsEmpty)
        {
            var roster = store.Current;
            return RosterMessages.IsRequestFor(roster, request)
                ? Task.FromResult(new RosterReceipt { Version = (ulong)roster.Version, Roster = roster.Text })
                : throw new RpcException(new Status(StatusCode.PermissionDenied, "Only the organiser may ask for the roster."));
        }

        try
        {
            if (request.Roster.Length > 0 && store.Offer(request.Roster) is { } refusal)
            {
                throw new RpcException(new Status(StatusCode.InvalidArgument, refusal));
            }

            return Task.FromResult(new RosterReceipt { Version = (ulong)store.Current.Version });
        }
        catch (IdentityFileException)
        {
            throw new RpcException(new Status(StatusCode.ResourceExhausted, "The server cannot store the roster. Check its disk."));
        }
    }
}
