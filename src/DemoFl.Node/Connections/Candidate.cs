using DemoFl.Wire;
using Grpc.Core;
using Grpc.Health.V1;
using static Grpc.Health.V1.HealthCheckResponse.Types;

namespace DemoFl.Node.Connections;

/// <summary>One server of a <see cref="ServerGroup"/>, and what it answered last.</summary>
internal sealed class Candidate(ServerConnection connection)
{
    private int _guests;

    public ServerConnection Connection => connection;

    /// <summary>Why it is not the one to join, for people.</summary>
    public string Reason { get; private set; } = "not asked yet";

    /// <summary>Why this end will never agree with it; null where waiting may help.</summary>
    public string? Objection { get; private set; }

    /// <summary>It is well, and has no run now.</summary>
    public bool HasNoRun { get; private set; }

    /// <summary>Whether that is news, once for each objection.</summary>
    public bool HasNews { get; private set; }

    /// <summary>Asks whether it coordinates. The question says nothing about the node.</summary>
    /// <exception cref="RpcException">It does not, or has not answered in time.</exception>
    public async Task AskAsync(TimeSpan patience, TimeProvider clock, CancellationToken cancellation)
    {
        using var late = new CancellationTokenSource(patience, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, late.Token);
        try
        {
            var answer = await new Health.HealthClient(new GuardedInvoker(connection.Control)).CheckAsync(
                new HealthCheckRequest { Service = V1.Coordinator.Descriptor.FullName }, cancellationToken: either.Token);
            if (answer.Status != ServingStatus.Serving)
            {
                throw new RpcException(new Status(StatusCode.Unavailable, "it is stopping"));
            }

            HasNoRun = false;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.NotFound or StatusCode.Unimplemented)
        {
            // A server of an earlier release knows no such question. It says so when a node joins.
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException && either.IsCancellationRequested)
        {
            cancellation.ThrowIfCancellationRequested();
            throw new RpcException(new Status(StatusCode.DeadlineExceeded, $"no answer within {patience.TotalSeconds:0.#} s"));
        }
    }

    /// <summary>A node of this process begins to stay there. Thread-safe, as is <see cref="Leave"/>.</summary>
    public void Enter() => Interlocked.Increment(ref _guests);

    public void Leave() => Interlocked.Decrement(ref _guests);

    /// <summary>
    /// Has the next question go by a new connection, if this one is answered in vain and no node needs it. It may end at another server than its address stands for by now: one that was
    /// given a dead one's IP address, or that a balancer chose.
    /// </summary>
    public void Doubt()
    {
        if (HasNoRun && Volatile.Read(ref _guests) == 0)
        {
            connection.Reconnect();
        }
    }

    /// <summary>Keeps why it is not to be joined.</summary>
    /// <param name="failure">What the question ended with.</param>
    /// <param name="again">As for <see cref="FirstContact.Objection"/>.</param>
    public void Note(RpcException failure, bool again)
    {
        string? objection = FirstContact.Objection(connection, failure, again);
        HasNews = objection is not null && objection != Objection;
        HasNoRun = CallFailure.HasNoRun(failure);
        (Objection, Reason) = (objection, objection ?? connection.ProxyFailureOf(failure)?.Reason ?? CallFailure.Reason(failure));
    }
}
