namespace DemoFl.Chaos.Scenarios.Year;

/// <summary>
/// Restarts exited processes by the rules of deploy/systemd: an exit for invalid input or a refusal needs an operator. Not thread-safe.
/// </summary>
/// <param name="cluster">The supervised cluster.</param>
/// <param name="tell">Receives a line for each action.</param>
internal sealed class ServiceManager(ProcessCluster cluster, Action<string> tell)
{
    /// <summary>Exit codes that prevent a restart: success, invalid input, refused.</summary>
    private static readonly int[] Lasting = [0, 2, 3];

    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(1);

    private readonly HashSet<string> _down = [];

    /// <summary>The number of restarts so far.</summary>
    public int Restarts { get; private set; }

    /// <summary>Processes that need an operator, with their last output. Excludes nodes removed on purpose.</summary>
    public List<string> Stuck { get; } = [];

    /// <summary>A background action that runs periodically.</summary>
    public Action Meanwhile { get; set; } = () => { };

    /// <summary>Nodes that have left the federation and may exit.</summary>
    public HashSet<string> Left { get; } = [];

    /// <summary>Awaits a task while supervising the processes.</summary>
    public async Task<T> WhileAsync<T>(Task<T> awaited, CancellationToken cancellation)
    {
        while (!awaited.IsCompleted)
        {
            await Task.WhenAny(awaited, Task.Delay(Pace, cancellation));
            Meanwhile();
            await LookAsync(cancellation);
        }

        return await awaited;
    }

    private async Task LookAsync(CancellationToken cancellation)
    {
        foreach (
            string name in cluster
                .Servers.Concat(cluster.Nodes)
                .Where(n => cluster.Runs(n) && cluster.Of(n).Completion.IsCompleted)
                .ToArray()
        )
        {
            var process = cluster.Of(name);
            int code = await process.Completion;
            if (!Lasting.Contains(code))
            {
                tell($"{name} ended with code {code}, and is started again: {process.Errors.Split('\n')[^1]}");
                Restarts++;
                await cluster.KillAsync(name);
                await StartAsync(name, cancellation);
            }
            else if (_down.Add($"{name}/{process.Life}") && !Left.Contains(name))
            {
                Stuck.Add($"{name} ended with code {code}: {process.Errors.Split('\n')[^1]}");
            }
        }
    }

    /// <summary>Starts a stopped process.</summary>
    public async Task StartAsync(string name, CancellationToken cancellation)
    {
        if (cluster.Servers.Contains(name))
        {
            await cluster.StartServersAsync(cancellation, name);
        }
        else
        {
            cluster.StartNode(name);
        }
    }
}
