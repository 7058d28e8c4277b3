namespace DemoFl.Chaos.Scenarios.Servers;

/// <summary>A reversible fault injected into some servers.</summary>
/// <param name="Name">The name shown in results.</param>
/// <param name="BeginAsync">Injects the fault and returns the action that ends it.</param>
internal sealed record InjectedFault(
    string Name,
    Func<ProcessCluster, IReadOnlyList<string>, CancellationToken, Task<Func<Task>>> BeginAsync
)
{
    /// <summary>Kills the processes, then restarts them.</summary>
    public static readonly InjectedFault Killed = new("killed", async (cluster, victims, cancellation) =>
    {
        await cluster.KillAsync(victims);
        return () => cluster.StartServersAsync(cancellation, victims);
    });

    /// <summary>Suspends the processes with their connections open.</summary>
    public static readonly InjectedFault Frozen = new("frozen", (cluster, victims, _) =>
    {
        foreach (string name in victims)
        {
            cluster.Freeze(name);
        }

        return Ended(() =>
        {
            foreach (string name in victims)
            {
                cluster.Continue(name);
            }
        });
    });

    /// <summary>Partitions the victims from the other servers with immediate connection errors. Nodes still reach them.</summary>
    public static readonly InjectedFault CutOff = new("cut off from the others", (cluster, victims, _) =>
    {
        cluster.Ways.CutOff([.. victims.Select(cluster.PlaceOf)]);
        return Ended(cluster.Heal);
    });

    /// <summary>Blackholes all of the victims' traffic without closing connections.</summary>
    public static readonly InjectedFault Silenced = new("cut off from all, in silence", (cluster, victims, _) =>
    {
        cluster.Silence(victims);
        return Ended(cluster.Heal);
    });

    /// <summary>Kills the processes, then restarts them with empty disks.</summary>
    public static readonly InjectedFault Emptied = new("emptied", async (cluster, victims, cancellation) =>
    {
        await cluster.KillAsync(victims);
        cluster.Empty(victims);
        return () => cluster.StartServersAsync(cancellation, victims);
    });

    /// <summary>All faults.</summary>
    public static IReadOnlyList<InjectedFault> All { get; } = [Killed, Frozen, CutOff, Silenced, Emptied];

    private static Task<Func<Task>> Ended(Action end) =>
        Task.FromResult<Func<Task>>(() =>
        {
            end();
            return Task.CompletedTask;
        });
}
