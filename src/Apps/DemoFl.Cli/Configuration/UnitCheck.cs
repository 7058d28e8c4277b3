using System.Text.RegularExpressions;
using DemoFl.JobCode;
using DemoFl.Lab.Doctor;

namespace DemoFl.Cli.Configuration;

/// <summary>Reads a node's installed systemd unit. <c>doctor</c> runs outside it, so no trial can show that it forbids a sandbox.</summary>
internal static partial class UnitCheck
{
    /// <summary>Whether a unit's settings can keep this runtime from working.</summary>
    public static bool Concerns(CodeSettings runtime) =>
        runtime.NeedsNamespaces || runtime.Slurm is not null || runtime.Image?.Engine == ImageEngine.Docker;

    /// <summary>Null unless a kit's unit is installed for this node, or the shipped one is enabled for it.</summary>
    public static Finding? Of(string node, IReadOnlyList<CodeSettings> runtimes, string units = "/etc/systemd/system")
    {
        string instance = $"demofl-node@{node}.service";
        bool isShipped = new FileInfo(Path.Combine(units, "multi-user.target.wants", instance)).LinkTarget is not null;
        string[] names = isShipped ? ["demofl-node@.service", instance] : [$"demofl-{node}.service"];
        string unit = Path.Combine(units, names[0]);
        if (!File.Exists(unit))
        {
            return null;
        }

        var folders = names.Select(name => Path.Combine(units, $"{name}.d")).Where(Directory.Exists);
        var dropIns = folders.SelectMany(folder => Directory.GetFiles(folder, "*.conf")).OrderBy(Path.GetFileName, StringComparer.Ordinal);
        var lines = dropIns.Prepend(unit).SelectMany(File.ReadLines).Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries));
        var settings = lines.Where(parts => parts.Length == 2).ToLookup(parts => parts[0], parts => parts[1]);
        return Judge(unit, settings, runtimes);
    }

    private static Finding Judge(string unit, ILookup<string, string> settings, IReadOnlyList<CodeSettings> runtimes)
    {
        if (IsOn("RestrictNamespaces") && runtimes.Any(runtime => runtime.NeedsNamespaces))
        {
            return Finding.Fail("unit", $"{unit} forbids namespaces, so the node can run no code.", $"allow them {Sandbox.UnitRemedy}.");
        }

        // Docker's daemon runs outside the unit, and mounts the sockets of a data service or of training code by their paths.
        bool hasOtherTemporaryFolder = settings["Environment"].Any(line => line.Contains("TMPDIR=", StringComparison.Ordinal));
        if (IsOn("PrivateTmp") && !hasOtherTemporaryFolder && runtimes.Any(runtime => runtime.Image?.Engine == ImageEngine.Docker))
        {
            string detail = $"{unit} has PrivateTmp, so Docker cannot mount the sockets of a data service or of training code.";
            return Finding.Warn("unit", detail, "add Environment=TMPDIR=FOLDER, with a short path within its ReadWritePaths.");
        }

        bool isReadOnly = settings["ProtectSystem"].LastOrDefault() is "strict";
        var words = settings["ReadWritePaths"].SelectMany(paths => Word().Matches(paths)).Select(word => word.Groups["path"].Value);
        string[] writable = [.. words.Select(path => path.TrimStart('-', '+').TrimEnd('/'))];
        var shared = runtimes.Select(runtime => runtime.Slurm?.Folder).OfType<string>();
        if (isReadOnly && shared.FirstOrDefault(folder => !writable.Any(path => HiddenPaths.IsInside($"{folder}/", path))) is { } closed)
        {
            return Finding.Fail("unit", $"{unit} lets the node only read {closed}, which Slurm needs.", "add it to ReadWritePaths.");
        }

        if (isReadOnly && runtimes.Any(runtime => runtime is { Slurm: null, Image.Engine: ImageEngine.Podman }))
        {
            string detail = $"{unit} has ProtectSystem=strict, which is made for bubblewrap and has not been tested with Podman.";
            return Finding.Warn("unit", detail, "add Podman's store to ReadWritePaths, and try a job.");
        }

        return Finding.Ok("unit", $"{unit} allows what a job's code needs");

        bool IsOn(string key) => settings[key].LastOrDefault() is "yes" or "true" or "on" or "1";
    }

    [GeneratedRegex("\"(?<path>[^\"]*)\"|(?<path>\\S+)")]
    private static partial Regex Word();
}
