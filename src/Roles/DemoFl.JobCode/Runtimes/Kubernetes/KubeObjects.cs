using System.Text.Json;
using System.Text.Json.Serialization;

namespace DemoFl.JobCode;

// The fields of the Kubernetes API that a node writes or reads, under the API's own names. A null one is left out.

internal sealed record KubeMetadata(string? Name, Dictionary<string, string>? Labels)
{
    public string? Uid { get; init; }
    public KubeOwner[]? OwnerReferences { get; init; }
}

internal sealed record KubeOwner(string ApiVersion, string Kind, string? Name, string? Uid);

internal sealed record KubeJob(KubeMetadata Metadata, KubeJobSpec Spec, KubeJobStatus? Status = null)
{
    public string ApiVersion { get; } = "batch/v1";

    public string Kind { get; } = "Job";
}

internal sealed record KubeJobSpec(KubePod Template, int BackoffLimit, int TtlSecondsAfterFinished);

internal sealed record KubeJobStatus(int Failed, int Succeeded);

internal sealed record KubePodList(KubePod[]? Items);

internal sealed record KubePod(KubeMetadata Metadata, KubePodSpec Spec, KubePodStatus? Status = null);

internal sealed record KubePodSpec
{
    public required KubeContainer[] Containers { get; init; }
    public KubeContainer[]? InitContainers { get; init; }
    public KubeVolume[]? Volumes { get; init; }
    public KubePodSecurity? SecurityContext { get; init; }
    public string? RestartPolicy { get; init; }
    public bool? AutomountServiceAccountToken { get; init; }
    public bool? EnableServiceLinks { get; init; }
    public int? TerminationGracePeriodSeconds { get; init; }
    public string? DnsPolicy { get; init; }
    public KubeDns? DnsConfig { get; init; }
    public string? RuntimeClassName { get; init; }
    public Dictionary<string, string>? NodeSelector { get; init; }
    public KubeToleration[]? Tolerations { get; init; }
    public KubeAffinity? Affinity { get; init; }
    public JsonElement? ImagePullSecrets { get; init; }
}

internal sealed record KubeDns(string[]? Nameservers);

internal sealed record KubeToleration(string? Key, string? Operator, string? Effect, string? Value = null, long? TolerationSeconds = null);

internal sealed record KubeAffinity(KubePodAffinity? PodAffinity);

internal sealed record KubePodAffinity(KubeAffinityTerm[]? RequiredDuringSchedulingIgnoredDuringExecution);

internal sealed record KubeAffinityTerm(KubeSelector? LabelSelector, string? TopologyKey);

internal sealed record KubeSelector(Dictionary<string, string>? MatchLabels);

internal sealed record KubePodSecurity
{
    public bool? RunAsNonRoot { get; init; }
    public long? RunAsUser { get; init; }
    public long? RunAsGroup { get; init; }
    public long? FsGroup { get; init; }
    public long[]? SupplementalGroups { get; init; }
    public KubeSeccomp? SeccompProfile { get; init; }
}

internal sealed record KubeSeccomp(string Type);

internal sealed record KubeContainer(string Name, string Image)
{
    public string? ImagePullPolicy { get; init; }
    public string[]? Command { get; init; }
    public KubeVariable[]? Env { get; init; }
    public KubeMount[]? VolumeMounts { get; init; }
    public KubeResources? Resources { get; init; }
    public KubeContainerSecurity? SecurityContext { get; init; }
    public string? TerminationMessagePolicy { get; init; }
}

internal sealed record KubeVariable(string Name, string? Value);

internal sealed record KubeMount(string Name, string MountPath, bool ReadOnly = false, string? SubPath = null)
{
    public string? RecursiveReadOnly { get; init; }
}

internal sealed record KubeResources(Dictionary<string, string>? Requests, Dictionary<string, string>? Limits);

internal sealed record KubeContainerSecurity(bool? AllowPrivilegeEscalation, bool? ReadOnlyRootFilesystem, KubeCapabilities? Capabilities);

internal sealed record KubeCapabilities(string[]? Drop);

internal sealed record KubeVolume(string Name, KubeEmptyDir? EmptyDir = null, KubeClaim? PersistentVolumeClaim = null);

internal sealed record KubeEmptyDir(string? Medium = null, string? SizeLimit = null);

internal sealed record KubeClaim(string ClaimName, bool ReadOnly);

internal sealed record KubePodStatus(string? PodIP, KubeContainerStatus[]? InitContainerStatuses, KubeContainerStatus[]? ContainerStatuses);

internal sealed record KubeContainerStatus(KubeContainerState? State);

internal sealed record KubeContainerState(KubeCause? Waiting, KubeCause? Terminated);

internal sealed record KubeCause(string? Reason, string? Message, int ExitCode);

internal sealed record KubeRefusal(string? Message);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull
)]
[JsonSerializable(typeof(KubeJob))]
[JsonSerializable(typeof(KubePodList))]
[JsonSerializable(typeof(KubeRefusal))]
internal sealed partial class KubeJson : JsonSerializerContext;
