using System.Globalization;
using DemoFl.Jobs;
using DemoFl.Protocol;

namespace DemoFl.Hosting.Kits;

/// <summary>Finds a kit's restrictions that a node lacks, because it was given the kit's roster but not its node.yaml.</summary>
/// <param name="Name">The node's name.</param>
/// <param name="Floors">The node's floors.</param>
/// <param name="MinRows">The node's minimum count.</param>
internal sealed record UnusedKitSettings(string Name, NodePolicy Floors, int MinRows)
{
    private static readonly string[] Restrictions =
    [
        Flags.Policy,
        Flags.RequireApproval,
        Flags.ApproveRoster,
        Flags.MinRows,
        Flags.MinK,
        Flags.MinLeaders,
    ];

    public bool HasPolicy { get; init; }
    public bool RequiresApproval { get; init; }
    public bool ApprovesRoster { get; init; }

    /// <summary>The warning for a node with the roster at this full path; null if it lacks nothing.</summary>
    public Diagnostic? WarningFor(string? roster)
    {
        if (Path.GetDirectoryName(roster) is not { } kit)
        {
            return null;
        }

        string config = Path.Combine(kit, "node.yaml");
        if (Read(config) is not { } values)
        {
            bool skipsPolicy = !HasPolicy && File.Exists(Path.Combine(kit, "policy.yaml"));
            string unapplied = $"The policy.yaml in {kit} is not applied. Set --policy, or move that file away.";
            return skipsPolicy ? NodeCodes.KitSettingsUnused.Of(kit, unapplied) : null;
        }

        string[] lacking = [.. Restrictions.Where(flag => values.TryGetValue(flag, out string? value) && Lacks(flag, value))];
        if (values.GetValueOrDefault(Flags.Name) != Name || lacking is [])
        {
            return null;
        }

        return NodeCodes.KitSettingsUnused.Of(
            kit,
            $"{config} is not read, so its restrictions are not applied. Set {Prose.List(lacking)} as it does, or remove them from it."
        );
    }

    /// <summary>The values by flag; null if the file is missing or unreadable.</summary>
    private static Dictionary<string, string>? Read(string config)
    {
        try
        {
            var file = new SettingsFile("configuration file", "node", Restrictions.Append(Flags.Name).Select(flag => flag.TrimStart('-')));
            return file.Read(config, [])
                .Where(entry => entry.Texts is [_])
                .ToDictionary(entry => $"--{entry.Key}", entry => entry.Texts![0]);
        }
        catch (Exception e) when (e is SettingsException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private bool Lacks(string flag, string value)
    {
        bool isOn = bool.TryParse(value, out bool truth) && truth;
        int floor = int.TryParse(value, CultureInfo.InvariantCulture, out int number) ? number : 0;
        return flag switch
        {
            Flags.RequireApproval => isOn && !RequiresApproval,
            Flags.ApproveRoster => isOn && !ApprovesRoster,
            Flags.MinRows => floor > MinRows,
            Flags.MinK => floor > Floors.MinKMin,
            Flags.MinLeaders => floor > Floors.MinLeaders,
            _ => !HasPolicy,
        };
    }
}
