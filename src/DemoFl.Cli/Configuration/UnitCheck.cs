using DemoFl.JobCode;
using DemoFl.Lab.Doctor;

namespace DemoFl.Cli.Configuration;

/// <summary>Reads a node's installed systemd unit. <c>doctor</c> runs outside it, so no trial can show that it forbids a sandbox.</summary>
internal static class UnitCheck
{
    private const string Setting = "RestrictNamespaces=";

    /// <summary>Null unless a kit's unit is installed for this node, or the shipped one is enabled for it.</summary>
    public static Finding? Of(string node, string units = "/etc/systemd/system")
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
        var lines = dropIns.Prepend(unit).SelectMany(File.ReadLines).Select(line => line.Replace(" ", "", StringComparison.Ordinal));
        string? last = lines.LastOrDefault(line => line.StartsWith(Setting, StringComparison.Ordinal));
        return last?[Setting.Length..] is "yes" or "true" or "on" or "1"
            ? Finding.Fail("unit", $"{unit} forbids namespaces, so the node can run no code.", $"allow them {Sandbox.UnitRemedy}.")
            : Finding.Ok("unit", $"{unit} allows namespaces, for a job's code");
    }
}
