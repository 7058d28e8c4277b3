using DemoFl.Storage;

namespace DemoFl.JobCode;

/// <summary>Shows paths of the node to a job's pod, by mounting only that part of the volume claim on which each lies.</summary>
/// <param name="own">The node's pod.</param>
/// <param name="node">The node's container.</param>
/// <param name="hidden">The paths that stay out of sight.</param>
internal sealed class ShownClaims(KubePod own, KubeContainer node, HiddenPaths hidden)
{
    public List<KubeVolume> Volumes { get; } = [];

    public List<KubeMount> Mounts { get; } = [];

    /// <exception cref="CodeException">It has files of the node, or lies on no claim.</exception>
    public void Show(string path, string target)
    {
        string real = Links.RealPath(path);
        if (!Path.Exists(real))
        {
            throw new CodeException(RemoteRuntime.Told, $"there is no {path}; put it there, or correct the node's configuration");
        }

        if (hidden.Encloses(real) || hidden.MountsOf(real, target) is not [{ Kind: MountKind.Bind }])
        {
            throw new CodeException(RemoteRuntime.Told, $"{path} shares a folder with the node's files or another dataset; separate them");
        }

        var above = (node.VolumeMounts ?? []).Where(mount => HiddenPaths.IsInside($"{real}/", mount.MountPath.TrimEnd('/')));
        var nearest = above.MaxBy(mount => mount.MountPath.Length);
        if (own.Spec.Volumes?.FirstOrDefault(volume => volume.Name == nearest?.Name)?.PersistentVolumeClaim is not { } claim)
        {
            throw new CodeException(RemoteRuntime.Told, $"{path} lies on no volume claim, so a pod cannot mount it; move it to one");
        }

        // Kubernetes cannot mount one claim as two volumes of a pod.
        var volume = Volumes.Find(known => known.PersistentVolumeClaim!.ClaimName == claim.ClaimName);
        if (volume is null)
        {
            volume = new KubeVolume($"claim-{Volumes.Count}", PersistentVolumeClaim: claim with { ReadOnly = true });
            Volumes.Add(volume);
        }

        string inner = Path.Join(nearest!.SubPath, real[nearest.MountPath.TrimEnd('/').Length..]).Trim('/');
        Mounts.Add(new KubeMount(volume.Name, target, ReadOnly: true, inner is "" ? null : inner) { RecursiveReadOnly = "IfPossible" });
    }
}
