using System.Globalization;
using System.Text.RegularExpressions;
using DemoFl.JobCode;
using DemoFl.Jobs;

namespace DemoFl.Cli.Commands;

/// <summary>Reads and checks the keys of one runtime.</summary>
internal sealed partial class RuntimeKeys(string name, IEnumerable<RuntimeEntry> entries)
{
    private const string VariablePrefix = "env.";

    private const string KnownKeys =
        "python, rscript, launcher, env, sandbox, folders, devices, memory, processes, scratch, image, engine, "
        + "slurm.folder, slurm.partition, slurm.account, slurm.gres, slurm.cpus, slurm.time, slurm.idle, "
        + "kubernetes.gpus, kubernetes.cpus, kubernetes.node-selector, kubernetes.runtime-class, kubernetes.idle";

    private readonly ILookup<string, string> _values = entries.ToLookup(entry => entry.Key, entry => entry.Value);

    /// <exception cref="CliException">A key is unknown or malformed, or contradicts another.</exception>
    public CodeSettings Read()
    {
        if (_values.FirstOrDefault(key => !KnownKeys.Split(", ").Contains(key.Key) && !IsVariable(key.Key)) is { } unknown)
        {
            throw Error(unknown.Key, $"is no key of a runtime. Use one of {KnownKeys}");
        }

        var settings = new CodeSettings
        {
            Name = name == RuntimeKey.Default ? "" : name,
            IsListed = true,
            Image = Image(),
            Slurm = Slurm(),
            Kubernetes = Kubernetes(),
            Python = Text("python"),
            Rscript = Text("rscript"),
            Launcher = Text("launcher") ?? "",
            Variables = CodeOptions.VariablesOf(Variables(), $"runtimes.{name}.env"),
            Sandbox = Choice<SandboxKind>("sandbox") ?? SandboxKind.Bubblewrap,
            Folders = Paths("folders"),
            Devices = Paths("devices"),
            Limits = new CodeLimits
            {
                Memory = Size("memory"),
                Processes = Count("processes"),
                Scratch = Size("scratch"),
            },
        };
        RequireConsistent(settings);
        return settings;
    }

    private static bool IsVariable(string key) => key.StartsWith(VariablePrefix, StringComparison.Ordinal);

    private void RequireConsistent(CodeSettings settings)
    {
        if (!settings.HasInterpreter)
        {
            throw Error("python", "is missing. Set it, or set rscript");
        }

        if (settings.Image is not null && _values.Contains("sandbox"))
        {
            throw Error("sandbox", "is set, and the image isolates the code. Leave it out");
        }

        if (settings is { Slurm: not null, Sandbox: SandboxKind.None })
        {
            throw Error("sandbox", "is none, and under Slurm the code needs a sandbox or an image. Leave it out");
        }

        if (settings is { Slurm: not null, Image.Engine: not ImageEngine.Apptainer })
        {
            throw Error("engine", "would start its containers outside Slurm's allocation. Use apptainer");
        }

        if (settings is { Kubernetes: not null, Devices: not [] })
        {
            throw Error("devices", "names devices of this machine, which a pod does not get. Set kubernetes.gpus instead");
        }

        if (settings.Python is null)
        {
            RefuseAny(["launcher"], "python. Set that");
        }

        if (settings.Sandbox == SandboxKind.None)
        {
            RefuseAny(["folders", "devices"], "a sandbox. Turn it on");
        }
    }

    private CodeImage? Image()
    {
        if (Text("image") is not { } text)
        {
            RefuseAny(["engine", .. KeysUnder("kubernetes")], $"an image. Set runtimes.{name}.image");
            return null;
        }

        var engine = Engine() ?? throw Error("engine", "is missing. Set it to podman, docker, apptainer or kubernetes");
        var pinned = PinnedImage().Match(text);
        string image = pinned.Groups["name"].Value;
        if (!pinned.Success || (engine is ImageEngine.Apptainer or ImageEngine.Kubernetes && image is ""))
        {
            string lister = engine == ImageEngine.Podman ? "podman" : "docker";
            string source = engine == ImageEngine.Apptainer ? "sha256sum" : $"{lister} images --digests";
            throw Error("image", $"is not pinned by its digest. Append @sha256:DIGEST, which `{source}` shows");
        }

        return new CodeImage(engine, engine == ImageEngine.Apptainer ? Path.GetFullPath(image) : image, pinned.Groups["digest"].Value);
    }

    private ImageEngine? Engine()
    {
        var engine = Choice<ImageEngine>("engine");
        if (KeysUnder("kubernetes") is [])
        {
            return engine;
        }

        return engine is null or ImageEngine.Kubernetes
            ? ImageEngine.Kubernetes
            : throw Error("engine", "is set, and Kubernetes runs the image. Leave it out");
    }

    private KubernetesSettings? Kubernetes()
    {
        if (Engine() != ImageEngine.Kubernetes)
        {
            return null;
        }

        const string Selector = "kubernetes.node-selector";
        Dictionary<string, string> labels = [];
        foreach (string label in _values[Selector])
        {
            if (label.Split('=') is not [not "" and var key, var value] || !labels.TryAdd(key, value))
            {
                throw Error(Selector, $"has '{label}'. List each label once, as NAME=VALUE");
            }
        }

        return new KubernetesSettings(Hosting.Processes.ChildProcess.Program, NodePod.Current())
        {
            Gpus = Count("kubernetes.gpus"),
            Cpus = Count("kubernetes.cpus"),
            NodeSelector = labels,
            RuntimeClass = Text("kubernetes.runtime-class"),
            Idle = Duration("kubernetes.idle") ?? IScheduler.DefaultIdle,
        };
    }

    private string[] KeysUnder(string section) =>
        [.. _values.Select(key => key.Key).Where(key => key.StartsWith($"{section}.", StringComparison.Ordinal))];

    private SlurmSettings? Slurm()
    {
        if (KeysUnder("slurm") is [])
        {
            return null;
        }

        string folder = Text("slurm.folder") ?? throw Error("slurm.folder", "is missing. Name a folder that the compute nodes share");
        return new SlurmSettings(Path.GetFullPath(folder), Hosting.Processes.ChildProcess.Program)
        {
            Partition = Text("slurm.partition"),
            Account = Text("slurm.account"),
            Gres = Text("slurm.gres"),
            Cpus = Count("slurm.cpus"),
            Time = Duration("slurm.time"),
            Idle = Duration("slurm.idle") ?? IScheduler.DefaultIdle,
        };
    }

    private TimeSpan? Duration(string key) =>
        Text(key) switch
        {
            null => null,
            var text when DurationText.TryParse(text, out var duration) && duration > TimeSpan.Zero => duration,
            var text => throw Error(key, $"is '{text}'. Use a duration such as 10m or 8h"),
        };

    private void RefuseAny(string[] keys, string needAndRemedy)
    {
        if (Array.Find(keys, _values.Contains) is { } given)
        {
            throw Error(given, $"needs {needAndRemedy}, or leave the key out");
        }
    }

    /// <summary>A list has NAME or NAME=VALUE, and a map's names follow the key.</summary>
    private IEnumerable<string> Variables()
    {
        var ofMap = _values.Where(key => IsVariable(key.Key));
        return _values["env"].Concat(ofMap.Select(key => $"{key.Key[VariablePrefix.Length..]}={key.Last()}"));
    }

    private string? Text(string key) =>
        _values[key].ToArray() switch
        {
            [] => null,
            [not "" and var value] => value,
            _ => throw Error(key, "needs one value. Correct it"),
        };

    private string[] Paths(string key) =>
        _values[key].Contains("") ? throw Error(key, "needs paths. Correct it") : [.. _values[key].Select(Path.GetFullPath)];

    private int? Count(string key) =>
        Text(key) switch
        {
            null => null,
            var text when int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int count) && count > 0 => count,
            var text => throw Error(key, $"is '{text}'. Use a positive integer"),
        };

    private long? Size(string key)
    {
        if (Text(key) is not { } text)
        {
            return null;
        }

        return Bytes.Parse(text) ?? throw Error(key, $"is '{text}'. Use a size such as 500M or 8G");
    }

    private T? Choice<T>(string key)
        where T : struct, Enum
    {
        if (Text(key) is not { } text)
        {
            return null;
        }

        string[] choices = Array.ConvertAll(Enum.GetNames<T>(), choice => choice.ToLowerInvariant());
        return choices.Contains(text)
            ? Enum.Parse<T>(text, ignoreCase: true)
            : throw Error(key, $"is '{text}'. Use one of {string.Join(", ", choices)}");
    }

    private CliException Error(string key, string flaw) => new($"runtimes.{name}.{key} {flaw}.");

    [GeneratedRegex(@"\A((?<name>[^-].*)@)?sha256:(?<digest>[0-9a-f]{64})\z")]
    private static partial Regex PinnedImage();
}
