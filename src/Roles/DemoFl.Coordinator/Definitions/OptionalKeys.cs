namespace DemoFl.Coordinator.Definitions;

/// <summary>The job keys of optional features. An announcement omits the unused ones, so owners need not review them.</summary>
internal static class OptionalKeys
{
    private static readonly Dictionary<string, string> Defaults = new()
    {
        ["argument-rules"] = "none",
        ["by-site"] = "false",
        ["call-deadline"] = "1h",
        ["candidates"] = "none",
        ["censoring"] = "none",
        ["code"] = "none",
        ["competing"] = "none",
        ["curves"] = "false",
        ["estimand"] = "ate",
        ["exact-curves"] = "auto",
        ["hazard-ratio"] = "false",
        ["idle-deadline"] = "8h",
        ["independent-rows"] = "false",
        ["max-calls"] = "100",
        ["max-numbers"] = "1000000",
        ["models"] = "none",
        ["on-party-lost"] = "auto",
        ["project"] = "none",
        ["readers"] = "auto",
        ["released"] = "none",
        ["released-rows"] = "100",
        ["row-weights"] = "none",
        ["runtime"] = "default",
        ["settle-after"] = "none",
        ["text-columns"] = "none",
        ["two-sites"] = "false",
        ["wait-for-owners"] = "false",
    };

    public static Dictionary<string, string> WithoutUnused(IEnumerable<KeyValuePair<string, string>> settings) =>
        settings.Where(setting => Defaults.GetValueOrDefault(setting.Key) != setting.Value).ToDictionary();
}
