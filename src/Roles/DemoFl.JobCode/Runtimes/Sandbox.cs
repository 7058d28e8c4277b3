using System.Diagnostics;
using DemoFl.Storage;
using static DemoFl.JobCode.HiddenPaths;

namespace DemoFl.JobCode;

/// <summary>Builds a command line of bubblewrap. The sandbox has the system's programs, and otherwise only the paths added here.</summary>
internal sealed class Sandbox : ICodeRuntime
{
    public const string UnitRemedy = "under systemd with the unit of `demofl kit install --allow-code`, or the drop-in job-code.conf";

    /// <summary>
    /// The shell's first commands in any isolation. A core dump would hold the rows, in a place that the system chooses. And if the machine
    /// runs out of memory, the kernel is to end the code, and not the node.
    /// </summary>
    public const string Preamble = "ulimit -c 0; { echo 1000 >/proc/self/oom_score_adj; } 2>/dev/null";

    private const string AppArmorProfile = "bwrap-userns-restrict";

    private const string GeneralRemedy =
        $"install bubblewrap and allow it user namespaces, {UnitRemedy}; "
        + "in a restricted pod, use a runtime with engine: kubernetes, install the code as a trainer, or set sandbox to none";

    public const string Told = "its sandbox for a job's code cannot start";
    public const string Hosts = "127.0.0.1 localhost\n::1 localhost\n::ffff:127.0.0.1 localhost\n";
    private const string Home = "/run/home";
    private const int MaxLinks = 40;

    /// <summary>Without its own mount, /proc/sys would be writable for the code of a node that runs as root.</summary>
    private const string Isolation =
        "--unshare-all --unshare-user --uid 1000 --gid 1000 --cap-drop ALL --hostname localhost --die-with-parent --new-session "
        + "--proc /proc --ro-bind /proc/sys /proc/sys --dev /dev --chdir /";

    private const string TemporaryPaths = $"/dev/shm /tmp {Home}";

    private const string SystemPaths =
        "/usr /bin /sbin /lib /lib64 /etc/alternatives /etc/ld.so.cache /etc/localtime /sys/devices/system/cpu";

    private readonly List<string> _arguments = [.. Isolation.Split(' ')];
    private readonly List<string> _shown = [];
    private readonly List<string> _shared = [];
    private readonly HiddenPaths _hidden;

    /// <summary>Finds all secrets before it shows any folder, because the data may lie inside one of the system's.</summary>
    /// <param name="hidden">Paths that stay out of sight inside any folder.</param>
    /// <param name="searched">The owner's files and folders, where other nodes may have left secrets.</param>
    /// <param name="shown">Paths to show besides the system's.</param>
    /// <param name="temporaryBytes">The size of each temporary folder; null for the kernel's default.</param>
    /// <exception cref="CodeException">A secret cannot be left out.</exception>
    public Sandbox(IEnumerable<string> hidden, IEnumerable<string> searched, IEnumerable<string> shown, long? temporaryBytes = null)
    {
        string[] size = temporaryBytes is null ? [] : ["--size", $"{temporaryBytes}"];
        foreach (string path in TemporaryPaths.Split(' '))
        {
            _arguments.AddRange([.. size, "--tmpfs", path]);
        }

        _hidden = new HiddenPaths(hidden, searched);
        Show([.. SystemPaths.Split(' ').Where(Path.Exists), .. shown]);
    }

    /// <summary>The owner's environment variables and limits, which every command gets.</summary>
    public CodeSettings Settings { get; init; } = new();

    public bool IsConfined => true;

    public string? Data { get; private set; }

    /// <summary>What to do if bubblewrap cannot start on the machine with this root folder.</summary>
    public static string Remedy(string root = "/")
    {
        if (!OperatingSystem.IsLinux())
        {
            return "run the node on Linux, which on Windows can be WSL 2, or install the code as a trainer";
        }

        string restriction = Path.Combine(root, "proc/sys/kernel/apparmor_restrict_unprivileged_userns");
        bool isRestricted = File.Exists(restriction) && File.ReadAllText(restriction).Trim() == "1";
        if (!isRestricted || Path.Exists(Path.Combine(root, "etc/apparmor.d", AppArmorProfile)))
        {
            return GeneralRemedy;
        }

        return "AppArmor restricts user namespaces here, as on Ubuntu 24.04: install bubblewrap and apparmor-profiles, "
            + $"copy /usr/share/apparmor/extra-profiles/{AppArmorProfile} to /etc/apparmor.d, and run `systemctl reload apparmor`; "
            + $"also allow it namespaces {UnitRemedy}";
    }

    /// <summary>The reason why bubblewrap cannot start on this machine, or null.</summary>
    public static async Task<string?> ObstacleAsync(CancellationToken cancellation)
    {
        if (!OperatingSystem.IsLinux())
        {
            return "bubblewrap needs Linux";
        }

        await using var process = new Sandbox([], [], []).Start(new CodeCommand("/bin/true", []));
        return await process.Exit.WaitAsync(cancellation) == 0 ? null : process.LastLine;
    }

    /// <summary>Shows paths read-only, under their own names.</summary>
    public void Show(IEnumerable<string> paths)
    {
        foreach (string path in paths.Select(Path.TrimEndingDirectorySeparator).Order(StringComparer.Ordinal))
        {
            if (!IsShown(path))
            {
                Show(path, path);
                _shown.Add(path);
            }
        }
    }

    /// <summary>Makes a path lead where it does outside, through any chain of links. Python finds its library by that chain.</summary>
    public void Follow(string path)
    {
        for (int hop = 0; hop < MaxLinks && new FileInfo(path).LinkTarget is { } link; hop++)
        {
            string target = Path.TrimEndingDirectorySeparator(Path.GetFullPath(link, Path.GetDirectoryName(path)!));
            if (!Path.Exists(target) || _hidden.Encloses(target))
            {
                return;
            }

            if (!IsShown(path) && !_shown.Exists(inner => IsInside(inner, path)))
            {
                _arguments.AddRange("--symlink", target, path);
                _shown.Add(path);
            }

            path = target;
        }

        if (!IsShown(path) && Path.Exists(path))
        {
            Show([AliasOfShownFolder(path) ?? path]);
        }
    }

    public string Show(string path, string target)
    {
        foreach (var mount in _hidden.MountsOf(path, target))
        {
            _arguments.AddRange(
                mount.Kind switch
                {
                    MountKind.EmptyFolder => ["--dir", mount.Target],
                    MountKind.Link => ["--symlink", mount.Source, mount.Target],
                    _ => (string[])["--ro-bind", mount.Source, mount.Target],
                }
            );
        }

        return target;
    }

    public string Share(string folder, string target)
    {
        _arguments.AddRange("--bind", folder, target);
        _shared.Add(folder);
        return target;
    }

    public string ShareWorkspace(string folder)
    {
        _arguments.AddRange("--bind", folder, CodeWorkspace.Target);
        return CodeWorkspace.Target;
    }

    public CodeProcess Start(CodeCommand command) => CodeRuntimes.Start(Command(command.Program), command, Settings, _shared);

    public void AddData(string path) => Data = Show(path, CodeRuntimes.TargetOfData(path));

    /// <summary>Shows devices, and for a GPU also the parts of /sys that CUDA reads.</summary>
    /// <exception cref="CodeException">One does not exist.</exception>
    public void AddDevices(string[] paths)
    {
        if (Array.Find(paths, path => !Path.Exists(path)) is { } absent)
        {
            string setting = Settings.Setting("devices", "--sandbox-device");
            throw new CodeException(Told, $"there is no device {absent}; correct {setting}, or {SandboxDevices.UnitRemedy}");
        }

        Array.ForEach(paths, path => _arguments.AddRange("--dev-bind", path, path));
        Show(paths.Any(NvidiaGpu.Is) ? NvidiaGpu.FoldersIn() : []);
    }

    /// <summary>Names the user and the loopback address, by files that it writes into a folder.</summary>
    public void AddNames(string folder)
    {
        Add("passwd", $"job:x:1000:1000::{Home}:/bin/sh\n");
        Add("group", "job:x:1000:\n");
        Add("hosts", Hosts);

        void Add(string name, string text)
        {
            File.WriteAllText(Path.Combine(folder, name), text);
            Show(Path.Combine(folder, name), $"/etc/{name}");
        }
    }

    /// <summary>Bubblewrap's own environment can be read inside, so it has none of the node's either.</summary>
    public ProcessStartInfo Command(string program)
    {
        // Bubblewrap's own first process could outlive it. With this one, it exits only once the whole namespace has ended.
        string[] first = ["--as-pid-1", "--", "/bin/sh", "-c", $"{Preamble}; {ProcessLimit()}\"$@\"; exit $?", "sh"];

        // Otherwise /dev would be a further temporary folder. Its devices and /dev/shm stay writable.
        string[] sealedDevices = Settings.Limits.Temporary is null ? [] : ["--remount-ro", "/dev"];
        var start = StartInfo.Of(CodeProcess.Find("bwrap"), [.. _arguments, .. sealedDevices, "--remount-ro", "/", .. first, program]);
        start.Environment.Clear();
        start.Environment["PATH"] = $"{Path.GetDirectoryName(program)}:/usr/local/bin:/usr/bin:/bin";
        start.Environment["HOME"] = Home;
        start.Environment["USER"] = "job";
        start.Environment["LANG"] = "C.UTF-8";
        return start;
    }

    /// <summary>Starts the interpreter once, so that a fault of the sandbox is not taken for one of the code.</summary>
    /// <exception cref="CodeException">It does not start.</exception>
    public async Task RequireAsync(string python, CancellationToken cancellation)
    {
        await using var process = Start(new CodeCommand(python, ["-cpass"]));
        if (await process.Exit.WaitAsync(cancellation) != 0)
        {
            bool isGeneral = await ObstacleAsync(cancellation) is not null;
            string keys = Settings.Setting("folders, devices or env", "--sandbox-folder, --sandbox-device or --code-env");
            string remedy = isGeneral ? Remedy() : $"correct {keys}";
            throw new CodeException(Told, $"the sandbox cannot start ({process.LastLine}); {remedy}");
        }
    }

    /// <summary>Stops code that forks faster than it is watched. Before Linux 5.14, it would count all the user's processes.</summary>
    private string ProcessLimit() =>
        Settings.Limits.Processes is { } count && Environment.OSVersion.Version >= new Version(5, 14)
            ? $"ulimit -u {count} 2>/dev/null || ulimit -p {count} 2>/dev/null; "
            : "";

    private bool IsShown(string path) => _shown.Exists(outer => path == outer || IsInside(path, outer));

    /// <summary>The folder above a path that links to a shown one, such as uv's for a minor version of Python; or null.</summary>
    private string? AliasOfShownFolder(string path)
    {
        for (var folder = Directory.GetParent(path); folder is not null; folder = folder.Parent)
        {
            if (folder.LinkTarget is not null && _shown.Contains(Links.RealPath(folder.FullName)))
            {
                return folder.FullName;
            }
        }

        return null;
    }
}
