using System.Net;
using System.Runtime.InteropServices;

namespace DemoFl.JobCode;

/// <summary>
/// The Job for one start of a job's code, under the restricted Pod Security profile. It is made of the owner's settings and the node's own
/// pod alone. The command, the variables and the files reach the pod through the <see cref="SealedChannel"/>.
/// </summary>
/// <param name="settings">A runtime with Kubernetes's settings.</param>
/// <param name="own">The node's pod.</param>
internal sealed class JobManifest(CodeSettings settings, KubePod own)
{
    public const string NodeLabel = "demofl.node";
    public const string StartLabel = "demofl.start";
    public const string NodeContainer = "node";

    /// <summary>The chart's network policy selects a job's pod by these two labels.</summary>
    private const string NameLabel = "app.kubernetes.io/name";
    private const string InstanceLabel = "app.kubernetes.io/instance";

    private const string Gpu = "nvidia.com/gpu";
    private const string LeastCpu = "100m";
    private const string AgentFolder = "/demofl-agent";
    private const string Agent = $"{AgentFolder}/demofl";
    private const string InMemory = "Memory";

    /// <summary>Time for the relay to read why a pod has failed. It deletes the Job itself, unless it is killed.</summary>
    private const int SecondsKept = 300;
    private const int SecondsToEnd = 5;

    private static readonly KubeContainerSecurity Restricted = new(
        AllowPrivilegeEscalation: false,
        ReadOnlyRootFilesystem: true,
        new KubeCapabilities(Drop: ["ALL"])
    );

    private readonly KubernetesSettings _pod = settings.Kubernetes!;
    private readonly KubeContainer _node = own.Spec.Containers.First(container => container.Name == NodeContainer);

    /// <param name="name">The Job's name.</param>
    /// <param name="relay">The address to which its agent connects.</param>
    /// <param name="secret">The secret by which the two know each other, for one connection.</param>
    /// <param name="data">The dataset that the code reads itself, or null.</param>
    /// <exception cref="CodeException">A path cannot be shown to a pod.</exception>
    public KubeJob For(string name, IPEndPoint relay, byte[] secret, string? data)
    {
        var searched = data is null ? settings.Folders : [data, .. settings.Folders];
        var claims = new ShownClaims(own, _node, new HiddenPaths(settings.Hidden, searched));
        foreach (string folder in settings.Folders)
        {
            claims.Show(folder, folder);
        }

        if (data is not null)
        {
            claims.Show(data, CodeRuntimes.TargetOfData(data));
        }

        var labels = new Dictionary<string, string>
        {
            [NameLabel] = "demofl-code",
            [InstanceLabel] = own.Metadata.Labels?.GetValueOrDefault(InstanceLabel) ?? "",
            [NodeLabel] = settings.Label,
            [StartLabel] = name,
        };
        var template = new KubePod(new KubeMetadata(Name: null, labels), PodOf(CodeContainer(relay, secret, claims), claims));

        // Kubernetes deletes the Job with the node's pod, also if no node ever starts again.
        var metadata = new KubeMetadata(name, labels) { OwnerReferences = [new("v1", "Pod", own.Metadata.Name, own.Metadata.Uid)] };

        // The node asks for another pod itself, with another secret.
        return new KubeJob(metadata, new KubeJobSpec(template, BackoffLimit: 0, SecondsKept));
    }

    private KubePodSpec PodOf(KubeContainer code, ShownClaims claims)
    {
        var temporary = new KubeEmptyDir(InMemory, settings.Limits.Temporary is { } bytes ? $"{bytes}" : null);
        bool choosesMachines = _pod.NodeSelector.Count > 0;
        var machines = new Dictionary<string, string>(choosesMachines ? _pod.NodeSelector : own.Spec.NodeSelector ?? _pod.NodeSelector)
        {
            ["kubernetes.io/arch"] = RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? "arm64" : "amd64",
        };
        KubeToleration[] ofGpus = _pod.Gpus is null ? [] : [new(Gpu, "Exists", "NoSchedule")];
        return new KubePodSpec
        {
            InitContainers = [CopyContainer()],
            Containers = [code],
            Volumes =
            [
                new("agent", new KubeEmptyDir()),
                new("job", new KubeEmptyDir(InMemory)),
                new("tmp", temporary),
                new("shm", temporary),
                .. claims.Volumes,
            ],

            // The node's user and groups are those that can read the data, and that OpenShift admits.
            SecurityContext = (own.Spec.SecurityContext ?? new()) with
            {
                RunAsNonRoot = true,
                SeccompProfile = new("RuntimeDefault"),
            },
            RestartPolicy = "Never",
            AutomountServiceAccountToken = false,
            EnableServiceLinks = false,
            TerminationGracePeriodSeconds = SecondsToEnd,

            // A library's attempt to download something then fails at once.
            DnsPolicy = "None",
            DnsConfig = new KubeDns(["127.0.0.1"]),
            RuntimeClassName = _pod.RuntimeClass,
            NodeSelector = machines,
            Tolerations = [.. own.Spec.Tolerations ?? [], .. ofGpus],

            // Most claims attach to one machine at a time. A runtime that asks for special machines needs one that attaches to several.
            Affinity = claims.Volumes is [] || choosesMachines || _pod.Gpus is not null ? null : OnNodesMachine(),
            ImagePullSecrets = own.Spec.ImagePullSecrets,
        };
    }

    private KubeAffinity OnNodesMachine()
    {
        var labels = own.Metadata.Labels?.Where(label => label.Key is NameLabel or InstanceLabel).ToDictionary();
        return new KubeAffinity(new KubePodAffinity([new KubeAffinityTerm(new KubeSelector(labels), "kubernetes.io/hostname")]));
    }

    /// <summary>The node's own image brings the agent, so that the owner's needs none, and both sides have the same version.</summary>
    private KubeContainer CopyContainer() =>
        new("agent", _node.Image)
        {
            ImagePullPolicy = "IfNotPresent",
            Command = [.. _pod.Program, PodAgent.CopyWord, Agent],
            VolumeMounts = [new("agent", AgentFolder)],

            // A quota refuses a pod in which any container lacks one of its limits.
            Resources = new(new() { ["cpu"] = LeastCpu }, ResourcesOf(cpus: 1, memory: 0, gpus: null).Limits),
            SecurityContext = Restricted,
            TerminationMessagePolicy = "FallbackToLogsOnError",
        };

    private KubeContainer CodeContainer(IPEndPoint relay, byte[] secret, ShownClaims claims)
    {
        List<KubeVariable> variables = [new(PodAgent.SecretVariable, Convert.ToHexString(secret)), new("DOTNET_EnableDiagnostics", "0")];
        if (_pod.Gpus is null)
        {
            // CUDA's images ask NVIDIA's container runtime for all of a machine's GPUs.
            variables.Add(new("NVIDIA_VISIBLE_DEVICES", "void"));
        }

        return new KubeContainer("code", settings.Image!.Reference)
        {
            ImagePullPolicy = "IfNotPresent",
            Command = [Agent, PodAgent.Word, $"{relay}"],
            Env = [.. variables],
            VolumeMounts =
            [
                new("agent", AgentFolder, ReadOnly: true),
                new("job", PodAgent.Folder),
                new("tmp", "/tmp"),
                new("shm", "/dev/shm"),
                .. claims.Mounts,
            ],
            Resources = ResourcesOf(_pod.Cpus, settings.Limits.Memory, _pod.Gpus),
            SecurityContext = Restricted,

            // The log has only the agent's own lines. The code's output goes to the node.
            TerminationMessagePolicy = "FallbackToLogsOnError",
        };
    }

    /// <summary>Kubernetes takes a limit for the request too.</summary>
    private static KubeResources ResourcesOf(int? cpus, long? memory, int? gpus)
    {
        Dictionary<string, string> requests = [];
        Dictionary<string, string> limits = [];
        if (cpus is null)
        {
            requests["cpu"] = LeastCpu;
        }
        else
        {
            limits["cpu"] = $"{cpus}";
        }

        if (memory is { } bytes)
        {
            limits["memory"] = $"{(bytes >> 20) + IScheduler.AgentMebibytes}Mi";
        }

        if (gpus is not null)
        {
            limits[Gpu] = $"{gpus}";
        }

        return new KubeResources(requests, limits);
    }
}
