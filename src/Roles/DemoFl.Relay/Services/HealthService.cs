using DemoFl.Relay.Hosting;
using DemoFl.Wire;
using Grpc.Core;
using Grpc.Health.V1;
using Grpc.HealthCheck;
using static Grpc.Health.V1.HealthCheckResponse.Types;

namespace DemoFl.Relay.Services;

/// <summary>
/// gRPC health checking, with the same checks before parsing as all other messages. Needs no authentication. Nodes with several servers
/// query <see cref="V1.Coordinator"/>, which is serving only on the coordinator. Thread-safe.
/// </summary>
[BindServiceMethod(typeof(HealthService), nameof(Bind))]
internal sealed class HealthService(CurrentRun current) : HealthServiceImpl
{
    /// <summary>Binds the service; the gRPC host finds this method by its signature.</summary>
    public static void Bind(ServiceBinderBase binder, Health.HealthBase? service) => Health.BindService(new GuardedBinder(binder), service);

    /// <exception cref="RpcException">No run is coordinated here; a joining node would get the same error.</exception>
    public override Task<HealthCheckResponse> Check(HealthCheckRequest request, ServerCallContext context) =>
        request.Service == V1.Coordinator.Descriptor.FullName
            ? Task.FromResult(
                new HealthCheckResponse
                {
                    Status =
                        current.RequireJoinable() is { Sessions.IsOver: false } run && run.Loop.LastWord?.RunSuspended is null
                            ? ServingStatus.Serving
                            : ServingStatus.NotServing,
                }
            )
            : base.Check(request, context);
}
