using System.Diagnostics;

namespace DemoFl.JobCode;

/// <summary>The command lines of the container engines. They hold only the owner's settings and the node's own paths.</summary>
/// <param name="settings">A runtime with an image.</param>
internal sealed class EngineCommand(CodeSettings settings)
{
    private const string LabelName = "demofl.node";

    private const string OfDaemons =
        "run --rm --interactive --pull=never --network=none --hostname=localhost --read-only --cap-drop=ALL --log-driver=none --workdir=/ "
        + "--security-opt=no-new-privileges --security-opt=label=disable --no-healthcheck --stop-timeout=0 --entrypoint=/bin/sh";

    /// <summary>Without privileges, the container's root is the node's user.</summary>
    private const string OfPodman = "--user=0:0 --read-only-tmpfs=false --image-volume=ignore --http-proxy=false";

    private const string OfApptainer =
        "--silent exec --containall --no-privs --net --network=none --no-mount=hostfs,bind-paths,cwd --pwd=/";

    /// <summary>Under Apptainer, root's code could otherwise change the kernel's settings.</summary>
    private static readonly string[] KernelPaths =
    [
        "/proc/sys",
        "/proc/sysrq-trigger",
        "/proc/irq",
        "/proc/bus",
        "/sys/devices/system/cpu",
    ];

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly CodeImage _image = settings.Image!;

    /// <summary>The option that shows a path.</summary>
    /// <exception cref="CodeException">The engines would read the path as further options.</exception>
    public static string Bind(string source, string target, bool isWritable = false) =>
        $"{source}{target}".AsSpan().ContainsAny(",\"\n")
            ? throw new CodeException(Container.Told, $"an image cannot be shown {source}, which has a comma or a quote; rename it")
            : $"--mount=type=bind,source={source},target={target}{(isWritable ? "" : ",readonly")}";

    /// <summary>Runs a shell script in a new container.</summary>
    /// <param name="name">The container's name.</param>
    /// <param name="mounts">The options of <see cref="Bind"/>.</param>
    /// <param name="script">The script's path inside.</param>
    /// <param name="work">An empty private folder, for Apptainer's temporary folders.</param>
    public ProcessStartInfo Run(string name, IEnumerable<string> mounts, string script, string work)
    {
        bool isApptainer = _image.Engine == ImageEngine.Apptainer;
        var options = isApptainer ? ApptainerOptions(work) : DaemonOptions(name);

        // The other engines have the shell as their entry point.
        string[] program = isApptainer ? ["/bin/sh", script] : [script];
        var start = Command([.. options, .. mounts, _image.Reference, .. program]);

        // These would add mounts or variables.
        string[] additions = ["APPTAINER_BIND", "APPTAINER_MOUNT", "APPTAINERENV_", "SINGULARITY"];
        string[] names = [.. start.Environment.Keys];
        foreach (string variable in names.Where(key => additions.Any(prefix => key.StartsWith(prefix, StringComparison.Ordinal))))
        {
            start.Environment.Remove(variable);
        }

        return start;
    }

    /// <summary>Podman's and Docker's containers are no children of the node, and may outlast their client.</summary>
    public async Task RemoveAsync(string name)
    {
        if (_image.Engine != ImageEngine.Apptainer)
        {
            await CodeProcess.OutputOfAsync(Command(["rm", "--force", "--volumes", name]), Patience);
        }
    }

    /// <summary>Removes the containers that an earlier process of this node has left.</summary>
    public async Task RemoveLeftoversAsync()
    {
        if (_image.Engine == ImageEngine.Apptainer)
        {
            return;
        }

        var list = Command(["ps", "--all", "--quiet", $"--filter=label={LabelName}={settings.Label}"]);
        string[] lines = await CodeProcess.OutputOfAsync(list, Patience);
        await Task.WhenAll(lines.Where(line => line.All(char.IsAsciiHexDigit)).Select(RemoveAsync));
    }

    private static string OwnId(string field) =>
        File.ReadLines("/proc/self/status").First(line => line.StartsWith(field, StringComparison.Ordinal)).Split('\t')[2];

    private ProcessStartInfo Command(string[] words)
    {
        var start = StartInfo.Of(CodeProcess.Find(_image.Program), words);
        start.WorkingDirectory = "/";
        return start;
    }

    private List<string> DaemonOptions(string name)
    {
        var limits = settings.Limits;
        long temporary = limits.Temporary ?? (GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2);
        List<string> words = [.. OfDaemons.Split(' '), $"--name={name}", $"--label={LabelName}={settings.Label}"];
        words.AddRange(_image.Engine == ImageEngine.Podman ? OfPodman.Split(' ') : [$"--user={OwnId("Uid:")}:{OwnId("Gid:")}"]);
        words.AddRange($"--tmpfs=/tmp:rw,exec,mode=1777,size={temporary}", $"--shm-size={temporary}");
        words.AddRange(NvidiaGpu.WithDriver(settings.Devices).Select(device => $"--device={device}"));
        if (limits.Memory is { } memory)
        {
            words.AddRange($"--memory={memory}", $"--memory-swap={memory}");
        }

        if (limits.Processes is { } processes)
        {
            words.Add($"--pids-limit={processes}");
        }

        return words;
    }

    private List<string> ApptainerOptions(string work)
    {
        List<string> words = [.. OfApptainer.Split(' '), $"--workdir={work}"];
        words.AddRange(NvidiaGpu.WithDriver(settings.Devices).Select(device => Bind(device, device, isWritable: true)));
        if (settings.Limits.Scratch is not null)
        {
            words.Add(Bind(Directory.CreateDirectory(Path.Combine(work, "shm")).FullName, "/dev/shm", isWritable: true));
        }

        if (settings.Devices.Any(NvidiaGpu.Is))
        {
            words.Add("--nv");
        }

        if (Environment.IsPrivilegedProcess)
        {
            words.AddRange(["--userns", "--no-mount=sys", .. KernelPaths.Where(Path.Exists).Select(path => Bind(path, path))]);
        }

        return words;
    }
}
