using DemoFl.Wire;
using Grpc.Core;
using Grpc.Health.V1;
using static Grpc.Health.V1.HealthCheckResponse.Types;

namespace DemoFl.Node.Connections;

/// <summary>One server of a <see cref="ServerGroup"/> and the result of its last probe.</summary>
internal sealed class Candidate(ServerConnection connection)
{
    private int _guests;

    public ServerConnection Connection => connection;

    /// <summary>Human-readable reason why the server cannot be joined now.</summary>
    public string Reason { get; private set; } = "not asked yet";

    /// <summary>The fault of the last failed probe; null if the server is merely down.</summary>
    public ContactFault? Fault { get; private set; }

    /// <summary>Whether the server is healthy but has no run.</summary>
    public bool HasNoRun { get; private set; }

    /// <summary>Whether the last probe found a new permanent failure.</summary>
    public bool HasNews { get; private set; }

    /// <summary>The time at which a node last found this server coordinating, but not trusted; null for never.</summary>
    public long? ShunnedAt { get; set; }

    /// <summary>Probes whether the server is the coordinator. The probe reveals nothing about the node.</summary>
    /// <exception cref="RpcException">The server is not the coordinator, or timed out.</exception>
    public async Task AskAsync(TimeSpan patience, TimeProvider clock, CancellationToken cancellation)
    {
        using var late = new CancellationTokenSource(patience, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, late.Token);
        try
        {
            var answer = await new Health.HealthClient(new GuardedInvoker(connection.Control)).CheckAsync(
                new HealthCheckRequest { Service = V1.Coordinator.Descriptor.FullName },
                cancellationToken: either.Token
            );
            if (answer.Status != ServingStatus.Serving)
            {
                throw new RpcException(new Status(StatusCode.Unavailable, "it is stopping"));
            }

            HasNoRun = false;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.NotFound or StatusCode.Unimplemented)
        {
            // A proxy may not route the health service. Joining then shows whether the server coordinates.
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException && either.IsCancellationRequested)
        {
            cancellation.ThrowIfCancellationRequested();
            throw new RpcException(new Status(StatusCode.DeadlineExceeded, $"no answer within {patience.TotalSeconds:0.#} s"));
        }
    }

    /// <summary>Counts a local node as connected to this server. Thread-safe, as is <see cref="Leave"/>.</summary>
    public void Enter() => Interlocked.Increment(ref _guests);

    public void Leave() => Interlocked.Decrement(ref _guests);

    /// <summary>
    /// Reconnects if the server has no run and no node uses the connection. It may lead to the wrong server: one that inherited a dead
    /// server's IP address, or that a load balancer chose.
    /// </summary>
    public void Doubt()
    {
        if (HasNoRun && Volatile.Read(ref _guests) == 0)
        {
            connection.Reconnect();
        }
    }

    /// <summary>Records a failed probe.</summary>
    /// <param name="failure">The probe's error.</param>
    /// <param name="again">As for <see cref="FirstContact.FaultOf"/>.</param>
    public void Note(RpcException failure, bool again)
    {
        var fault = FirstContact.FaultOf(connection, failure, again);
        HasNews = fault is not null && fault != Fault;
        HasNoRun = CallFailure.HasNoRun(failure);
        Fault = fault;
        Reason = fault?.Text ?? connection.ProxyFailureOf(failure)?.Reason ?? CallFailure.Reason(failure);
    }
}
