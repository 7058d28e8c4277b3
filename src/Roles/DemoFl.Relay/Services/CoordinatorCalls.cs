using DemoFl.Relay.Access;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Presence;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Relay.Services;

/// <summary>Routes calls to the run coordinated here. A follower still answers status requests.</summary>
[BindServiceMethod(typeof(CoordinatorCalls), nameof(Bind))]
internal sealed class CoordinatorCalls(
    CurrentRun current,
    StandByService standBy,
    ServerMembers members,
    StatusWarnings warnings,
    Authenticator users,
    ServerSettings settings,
    TimeProvider clock
) : V1.Coordinator.CoordinatorBase
{
    private CoordinatorService Run => current.Require().Coordinator;

    /// <summary>Binds the service; the gRPC host finds this method by its signature.</summary>
    public static void Bind(ServiceBinderBase binder, V1.Coordinator.CoordinatorBase? service) =>
        V1.Coordinator.BindService(new GuardedBinder(binder), service);

    public override Task Attend(
        IAsyncStreamReader<NodeFrame> requestStream,
        IServerStreamWriter<ServerFrame> responseStream,
        ServerCallContext context
    ) => current.RequireJoinable().Coordinator.Attend(requestStream, responseStream, context);

    public override Task StandBy(
        IAsyncStreamReader<NodeFrame> requestStream,
        IServerStreamWriter<ServerFrame> responseStream,
        ServerCallContext context
    ) => standBy.RunAsync(requestStream, responseStream, context);

    public override Task Heartbeat(
        IAsyncStreamReader<BeatAnswered> requestStream,
        IServerStreamWriter<Beat> responseStream,
        ServerCallContext context
    ) => Run.Heartbeat(requestStream, responseStream, context);

    public override Task FetchModel(ModelRequest request, IServerStreamWriter<VectorFrame> responseStream, ServerCallContext context) =>
        Run.FetchModel(request, responseStream, context);

    public override Task FetchParties(
        PartiesRequest request,
        IServerStreamWriter<PartyChanges> responseStream,
        ServerCallContext context
    ) => Run.FetchParties(request, responseStream, context);

    public override Task<VectorReceipt> SubmitVector(IAsyncStreamReader<VectorFrame> requestStream, ServerCallContext context) =>
        Run.SubmitVector(requestStream, context);

    public override Task<VectorProgress> VectorState(VectorKey request, ServerCallContext context) => Run.VectorState(request, context);

    public override Task<FederationStatus> GetStatus(StatusRequest request, ServerCallContext context)
    {
        if (current is { Servers: null, Jobs: null })
        {
            current.Require();
        }

        // The gate asks the server's own user for no token.
        var caller = users.Identify(context.GetHttpContext(), out _);
        var status = current.StatusFor(caller);
        status.RosterVersion = members.Version;
        string? coordinator = status.Servers.FirstOrDefault(server => server.Coordinates)?.Name;
        var listed = settings.Rosters?.Current.Content.Servers.FirstOrDefault(server => server.Name == coordinator);
        status.CoordinatorUrl = listed?.Url.OriginalString ?? "";
        status.Nodes.Add(current.NodesFor(caller));
        status.Waiting.Add(current.Jobs?.Stalled(caller) ?? []);
        status.Queued.Add(current.Jobs?.Queued(caller, clock.GetUtcNow()) ?? []);
        status.Members.Add(current.Attendance?.List() ?? []);
        status.Outdated.Add(current.Presence.Versions.Outdated.Where(name => current.Attendance?.Excludes(name) != true));
        StatusDiagnostics.Add(status, warnings.List());
        return Task.FromResult(status);
    }
}
