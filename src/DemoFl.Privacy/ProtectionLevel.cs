namespace DemoFl.Privacy;

/// <summary>Protection of a dataset's rows against the analyst, from weakest to strongest.</summary>
internal enum ProtectionLevel
{
    /// <summary>Exact results with small cells suppressed. Differencing is logged, not prevented.</summary>
    Audited,

    /// <summary>Exact results, or a refusal if differencing could isolate a few rows.</summary>
    Strict,

    /// <summary>Differential privacy.</summary>
    Dp,
}
