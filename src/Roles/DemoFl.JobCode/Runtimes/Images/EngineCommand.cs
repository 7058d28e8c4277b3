using System.Diagnostics;
using System.Text;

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
    private const string OfPodman = "--user=0:0 --read-only-tmpfs=false --image-volume=ignore --http-proxy=false --env-host=false";

    /// <summary>CUDA's images ask NVIDIA's container runtime for all of a machine's GPUs.</summary>
    private const string NoDefaultGpus = "--env=NVIDIA_VISIBLE_DEVICES=void";

    private const string OfApptainer =
        "--silent exec --containall --no-privs --no-rocm --net --network=none --no-mount=hostfs,bind-paths,cwd --pwd=/";

    /// <summary>Under Apptainer, root's code could otherwise change the kernel's settings.</summary>
    private static readonly string[] KernelPaths =
    [
        "/proc/sys",
        "/proc/sysrq-trigger",
        "/proc/irq",
        "/proc/bus",
        "/sys/devices/system/cpu",
    ];

    /// <summary>
    /// All that Apptainer gets of the node's environment. It passes proxies on to the code in spite of --containall, and nearly each of
    /// its options has a variable, such as APPTAINER_HOME.
    /// </summary>
    private static readonly string[] ApptainerVariables =
    [
        "PATH",
        "HOME",
        "USER",
        "TMPDIR",
        "LD_LIBRARY_PATH",
        "XDG_RUNTIME_DIR",
        "APPTAINER_TMPDIR",
        "APPTAINER_CACHEDIR",
        "APPTAINER_CONFIGDIR",
    ];

    /// <summary>Docker's client sets these in both cases from its config.json, with any password, unless the command sets them.</summary>
    private static readonly string[] DockerProxies = ["HTTP_PROXY", "HTTPS_PROXY", "FTP_PROXY", "ALL_PROXY", "NO_PROXY"];

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly CodeImage _image = settings.Image!;

    /// <summary>Whether the engine runs as the node's user, who is then the container's root.</summary>
    private bool IsRootless { get; init; }

    /// <summary>The folder of the kernel's information on processes and drivers.</summary>
    private string Proc { get; init; } = "/proc";

    /// <summary>Asks Docker how it maps users. The other engines are the node's children, and have its rights.</summary>
    public static async Task<EngineCommand> OpenAsync(CodeSettings settings, string proc = "/proc")
    {
        bool isRootless = !Environment.IsPrivilegedProcess;
        if (settings.Image!.Engine == ImageEngine.Docker)
        {
            var info = new EngineCommand(settings).Command(["info", "--format={{.SecurityOptions}}"]);
            string[] options = await CodeProcess.OutputOfAsync(info, Patience);
            isRootless = options.Any(line => line.Contains("name=rootless", StringComparison.Ordinal));
        }

        return new EngineCommand(settings) { IsRootless = isRootless, Proc = proc };
    }

    /// <summary>The options that show a path read-only. The engines leave the mounts below it writable, so each gets its own.</summary>
    /// <inheritdoc cref="Bind" path="/exception"/>
    public static IEnumerable<string> ReadOnlyBinds(string source, string target)
    {
        var below = MountPoints().Where(mount => HiddenPaths.IsInside(mount, source) && Path.Exists(mount));
        var paths = below.Prepend(source).Distinct().Order(StringComparer.Ordinal);
        return paths.Select(path => Bind(path, target + path[source.Length..]));
    }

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
        if (isApptainer)
        {
            Array.ForEach([.. start.Environment.Keys.Except(ApptainerVariables)], name => start.Environment.Remove(name));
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

    /// <summary>The fifth field of each line, in which the kernel writes four characters in octal; see proc_pid_mountinfo(5).</summary>
    private static IEnumerable<string> MountPoints()
    {
        foreach (string line in File.ReadLines("/proc/self/mountinfo"))
        {
            var path = new StringBuilder(line.Split(' ')[4]);
            yield return path.Replace(@"\040", " ").Replace(@"\011", "\t").Replace(@"\012", "\n").Replace(@"\134", @"\").ToString();
        }
    }

    private static string TemporaryFolder(string path, long bytes) => $"--tmpfs={path}:rw,exec,mode=1777,size={bytes}";

    /// <summary>The numbers in one line of the node's status. Of Uid and Gid, the second is the effective one.</summary>
    private string[] OwnIds(string field)
    {
        string line = File.ReadLines(Path.Combine(Proc, "self/status")).First(line => line.StartsWith(field, StringComparison.Ordinal));
        return line[field.Length..].Split(['\t', ' '], StringSplitOptions.RemoveEmptyEntries);
    }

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
        words.Add(TemporaryFolder("/tmp", temporary));
        words.AddRange(_image.Engine == ImageEngine.Podman ? PodmanOptions(temporary) : DockerOptions(temporary));
        words.AddRange(settings.Devices.Where(device => !NvidiaGpu.Is(device)).Select(device => $"--device={device}"));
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

    private List<string> PodmanOptions(long temporary)
    {
        // From version 4.7, Podman's own /dev/shm is read-only under these options.
        List<string> words = [.. OfPodman.Split(' '), TemporaryFolder("/dev/shm", temporary), NoDefaultGpus];
        words.AddRange(IsRootless ? ["--group-add=keep-groups"] : GroupOptions());
        words.AddRange(GpuNames().Select(gpu => $"--device=nvidia.com/gpu={gpu}"));
        return words;
    }

    private List<string> DockerOptions(long temporary)
    {
        List<string> words = [$"--shm-size={temporary}"];
        words.AddRange(IsRootless ? ["--user=0:0"] : [$"--user={OwnIds("Uid:")[1]}:{OwnIds("Gid:")[1]}", .. GroupOptions()]);
        foreach (string proxy in DockerProxies)
        {
            words.AddRange($"--env={proxy}=", $"--env={proxy.ToLowerInvariant()}=");
        }

        // Docker reads the value as a line of CSV, so a list needs the quotes.
        string gpus = string.Join(',', GpuNames());
        words.Add(gpus is "" ? NoDefaultGpus : $"--gpus=\"device={gpus}\"");
        return words;
    }

    private IEnumerable<string> GroupOptions() => OwnIds("Groups:").Select(group => $"--group-add={group}");

    /// <summary>A GPU's device is not enough, because an image lacks the libraries of this machine's driver.</summary>
    private IEnumerable<string> GpuNames() =>
        settings.Devices.Where(NvidiaGpu.Is).Select(gpu => NvidiaGpu.ToolkitNameOf(gpu, NvidiaGpu.InBusOrder(Proc)));

    private List<string> ApptainerOptions(string work)
    {
        List<string> words = [.. OfApptainer.Split(' '), $"--workdir={work}"];
        words.AddRange(NvidiaGpu.WithDriver(settings.Devices).Select(device => Bind(device, device, isWritable: true)));
        if (settings.Limits.Scratch is not null)
        {
            words.Add(Bind(Directory.CreateDirectory(Path.Combine(work, "shm")).FullName, "/dev/shm", isWritable: true));
        }

        words.AddRange(settings.Devices.Any(NvidiaGpu.Is) ? ["--nv", .. CoversOfOtherGpus(work)] : ["--no-nv"]);
        if (Environment.IsPrivilegedProcess)
        {
            words.AddRange(["--userns", "--no-mount=sys", .. KernelPaths.Where(Path.Exists).SelectMany(path => ReadOnlyBinds(path, path))]);
        }

        return words;
    }

    /// <summary>With the driver's libraries, --nv also shows every GPU. An empty read-only file covers each that is not offered.</summary>
    private IEnumerable<string> CoversOfOtherGpus(string work)
    {
        string cover = Path.Combine(work, "no-gpu");
        File.WriteAllBytes(cover, []);
        var others = Directory.GetFiles("/dev", "nvidia*").Where(NvidiaGpu.Is).Except(settings.Devices);
        return others.Select(gpu => Bind(cover, gpu));
    }
}
