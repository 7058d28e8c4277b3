namespace DemoFl.Privacy;

/// <summary>The disclosure control that an owner requires for a dataset, or that a job applies. Ordered from weakest to strongest.</summary>
internal enum ProtectionLevel
{
    /// <summary>Exact results with small cells suppressed. Differencing is logged, not prevented.</summary>
    Audited,

    /// <summary>Exact results or a refusal. The disclosure log prevents differencing.</summary>
    Strict,

    /// <summary>Differential privacy.</summary>
    Dp,
}

/// <summary>The spelling of <see cref="ProtectionLevel"/> in job files, policies and results.</summary>
internal static class ProtectionLevels
{
    /// <summary>The levels by name.</summary>
    public static SortedDictionary<string, ProtectionLevel> Names =>
        new(Enum.GetValues<ProtectionLevel>().ToDictionary(Name), StringComparer.Ordinal);

    public static string Name(this ProtectionLevel level) => level.ToString().ToLowerInvariant();
}
