using System.Net;

namespace DemoFl.JobCode;

/// <summary>The pods in which a runtime's code runs. A null value leaves the choice to the cluster.</summary>
/// <param name="Program">The words that start this program.</param>
/// <param name="Node">The node's own pod; null if it has none.</param>
internal sealed record KubernetesSettings(string[] Program, NodePod? Node) : IScheduler
{
    public int? Gpus { get; init; }

    public int? Cpus { get; init; }

    /// <summary>The labels that the pod's machine must have.</summary>
    public IReadOnlyDictionary<string, string> NodeSelector { get; init; } = new Dictionary<string, string>();

    public string? RuntimeClass { get; init; }

    public TimeSpan Idle { get; init; } = IScheduler.DefaultIdle;

    public string Name => "Kubernetes";

    public string Remedy => "look for the cause with `kubectl get events`";

    public IAllocation Allocation(RemoteLaunch launch) => new PodAllocation(launch);

    /// <summary>Deletes the Jobs that an earlier process of this node has left.</summary>
    public async Task RemoveLeftoversAsync(string label)
    {
        try
        {
            using var api = new KubernetesApi(Node);
            await api.DeleteJobsAsync($"{JobManifest.NodeLabel}={label}");
        }
        catch (IOException)
        {
            // The node's other work must go on. A Job without its relay ends by itself, and the next start of code reports the cause.
        }
    }
}

/// <summary>What a node in a pod knows of its surroundings.</summary>
/// <param name="Name">The pod's name.</param>
/// <param name="ApiHost">The API server's address.</param>
/// <param name="ApiPort">Its port.</param>
internal sealed record NodePod(string Name, string ApiHost, int ApiPort)
{
    /// <summary>The chart's network policy lets a job's pod reach these ports of its node.</summary>
    public const int FirstPort = 7100;
    public const int PortCount = 32;

    /// <summary>The folder with the service account's token, the cluster's CA certificate and the namespace.</summary>
    public string Account { get; init; } = "/var/run/secrets/kubernetes.io/serviceaccount";

    /// <summary>The file that lists the cluster's name servers.</summary>
    public string Resolver { get; init; } = "/etc/resolv.conf";

    /// <summary>The ports among which a relay takes a free one.</summary>
    public int[] Ports { get; init; } = [.. Enumerable.Range(FirstPort, PortCount)];

    /// <summary>Null outside Kubernetes.</summary>
    public static NodePod? Current()
    {
        var context = CommandContext.Current;
        bool hasPort = int.TryParse(context.Variable("KUBERNETES_SERVICE_PORT"), out int port);
        return context.Variable("KUBERNETES_SERVICE_HOST") is { Length: > 0 } host && hasPort ? new(Dns.GetHostName(), host, port) : null;
    }
}
