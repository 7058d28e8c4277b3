using System.Net;
using System.Net.Sockets;

namespace DemoFl.JobCode;

/// <summary>One Job, whose pod connects to the relay. The relay asks the API server about it only before and after that.</summary>
internal sealed class PodAllocation(RemoteLaunch launch) : IAllocation
{
    /// <summary>The exit codes of a container whose pod is deleted, after SIGKILL and SIGTERM.</summary>
    private const int Killed = 137;
    private const int Terminated = 143;

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan StatusInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The kubelet's reasons for a missing image. A first failure to pull it, ErrImagePull, may pass.</summary>
    private static readonly string[] ImageFaults = ["ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName"];

    /// <summary>Its other reasons for a wait that only the owner can end.</summary>
    private static readonly string[] ContainerFaults = ["CreateContainerConfigError", "CreateContainerError"];

    private readonly NodePod? _node = launch.Settings.Kubernetes!.Node;
    private readonly KubernetesApi _api = new(launch.Settings.Kubernetes!.Node);
    private readonly string _name = $"demofl-code-{Guid.NewGuid():N}";
    private readonly byte[] _secret = SealedChannel.NewSecret();
    private TcpListener? _listener;
    private IPAddress _address = IPAddress.None;
    private bool _isRequested;

    private string Selector => $"{JobManifest.StartLabel}={_name}";

    public async Task RequestAsync()
    {
        try
        {
            var own = await _api.OwnPodAsync();
            _address = IPAddress.Parse(own.Status?.PodIP ?? throw new ApiUnavailableException("the node's pod has no address yet"));
            _listener = Listen();
            string? data = launch.Needs.HidesData ? null : launch.Needs.Data;
            var job = new JobManifest(launch.Settings, own).For(_name, (IPEndPoint)_listener.LocalEndpoint, _secret, data);

            // The Job may exist although its answer is lost.
            _isRequested = true;
            await _api.CreateAsync(job);
        }
        catch (ApiUnavailableException e)
        {
            throw new CodeException(RemoteRuntime.Told, $"{e.Message}; if that lasts, check the chart's value network.apiServer");
        }
    }

    public SealedChannel Connect()
    {
        var greeting = new PodGreeter(_listener!, _secret).GreetAsync();
        while (Task.WaitAny([greeting], PollInterval) < 0)
        {
            RequirePendingAsync().GetAwaiter().GetResult();
        }

        var channel = greeting.GetAwaiter().GetResult();
        _listener!.Stop();
        PodProbe.Require(channel, _node!, _address, launch.Settings.Hidden);
        return channel;
    }

    public async Task<string?> BreachAsync()
    {
        if (await EndOfCodeAsync() is not { Reason: "OOMKilled" })
        {
            return null;
        }

        return launch.Settings.Limits.Memory is { } memory
            ? $"{LimitWatch.OfMemory(memory)}, which in a pod includes its files"
            : "the code's pod has run out of memory; set the runtime's memory, so that Kubernetes reserves it";
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            if (_isRequested)
            {
                await _api.DeleteJobsAsync(Selector);
            }
        }
        catch (IOException)
        {
            // The agent ends with this process's connection, and Kubernetes then deletes the Job.
        }

        _api.Dispose();
        _listener?.Dispose();
    }

    private static void RequireStartable(KubeContainerState? state)
    {
        if (state?.Waiting is { } pull && ImageFaults.Contains(pull.Reason))
        {
            string told = $"its cluster cannot pull the image for a job's code ({pull.Reason})";
            throw Refusal(told, pull, "check the runtime's image, and the imagePullSecrets of the node's pod");
        }

        if (state?.Waiting is { } wait && ContainerFaults.Contains(wait.Reason))
        {
            throw Refusal(RemoteRuntime.Told, wait, "check the runtime's image and folders, and the security context of the node's pod");
        }

        if (state?.Terminated is { ExitCode: not (0 or Killed or Terminated) } end)
        {
            throw Refusal(RemoteRuntime.Told, end, "the image needs glibc, libstdc++ and OpenSSL, and the pod must reach its node");
        }

        static CodeException Refusal(string told, KubeCause cause, string remedy) =>
            new(told, $"its pod reports {cause.Reason}: {cause.Message?.Trim().ReplaceLineEndings(" ")}; {remedy}");
    }

    private TcpListener Listen()
    {
        foreach (int port in _node!.Ports)
        {
            var listener = new TcpListener(_address, port);
            try
            {
                listener.Start();
                return listener;
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                // Another job's pod has not connected yet.
                listener.Dispose();
            }
        }

        throw new CodeException(RemoteRuntime.Told, $"{_node.Ports.Length} pods of this node are already pending; wait for one to start");
    }

    /// <summary>The kubelet reports an end some seconds after the connection has closed. Null if the pod is gone, or it does not.</summary>
    private async Task<KubeCause?> EndOfCodeAsync()
    {
        long began = TimeProvider.System.GetTimestamp();
        try
        {
            while (TimeProvider.System.GetElapsedTime(began) < RemoteRelay.Patience && await _api.PodsAsync(Selector) is [var pod, ..])
            {
                if (pod.Status?.ContainerStatuses is [{ State.Terminated: { } end }, ..])
                {
                    return end;
                }

                await Task.Delay(StatusInterval);
            }
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            // Without a known cause, the end counts as an interruption.
        }

        return null;
    }

    /// <summary>Returns if the pod may still start.</summary>
    private async Task RequirePendingAsync()
    {
        try
        {
            // The Job is read first, so that the cause of its failure is in its pod's status.
            var job = await _api.FindJobAsync(_name);
            foreach (var pod in await _api.PodsAsync(Selector))
            {
                KubeContainerStatus[] containers = [.. pod.Status?.InitContainerStatuses ?? [], .. pod.Status?.ContainerStatuses ?? []];
                Array.ForEach(containers, container => RequireStartable(container.State));
            }

            if (job is null or { Status: { Failed: > 0 } or { Succeeded: > 0 } })
            {
                throw new IOException("Its pod was deleted or evicted before it started.");
            }
        }
        catch (ApiUnavailableException)
        {
            // A restart of the API server must not cost the pod its place in the queue.
        }
    }
}
