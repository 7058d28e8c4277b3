using DemoFl.Functions;
using DemoFl.Rounds.Functions;

namespace DemoFl.JobCode;

/// <summary>Site functions on the analyst's own sample. One run at a time.</summary>
internal interface ISampleSite
{
    /// <exception cref="CallFaultException">The function is unknown, or fails.</exception>
    Task<SampleResult> RunAsync(SampleRun run, CancellationToken cancellation);

    /// <summary>Whether the functions have written to their workspace, so that a result may not follow from the given rows.</summary>
    bool HasFiles => false;

    /// <summary>The software with which the functions run.</summary>
    SiteVersions Versions => SiteVersions.None;
}

/// <summary>One run of a function on the analyst's machine: a call's own, or a trial that looks for mistakes.</summary>
internal sealed record SampleRun(string Function, bool IsReleased, MapValue Arguments)
{
    /// <summary>Whether it runs in a newly loaded copy of the code and an empty workspace, apart from the calls' state.</summary>
    public bool IsTrial { get; init; }

    /// <summary>A trial's rows; null for the whole sample.</summary>
    public TableValue? Table { get; init; }

    /// <summary>The <see cref="SummedLayout.Labels"/> by which the result is ordered, or null.</summary>
    public MapValue? Labels { get; init; }

    /// <summary>The name that <see cref="SiteRandom"/> takes.</summary>
    public string Site { get; init; } = "sample";

    /// <summary>Whether a trial records the seeds that the code gives to generators of its own.</summary>
    public bool WatchesSeeds { get; init; }

    /// <summary>Changes those seeds, unless it is 0.</summary>
    public int Salt { get; init; }

    /// <summary>The only seeds that the salt changes; null for all.</summary>
    public string[]? SaltedSeeds { get; init; }
}

/// <summary>The outcome of a <see cref="SampleRun"/>.</summary>
/// <param name="Value">The function's result.</param>
/// <param name="Elapsed">The time that it has taken.</param>
internal sealed record SampleResult(CallValue? Value, TimeSpan Elapsed)
{
    /// <summary>For each comparison that no row can meet, sentences that complete "The function ...". A trial has none.</summary>
    public string[] NeverEqual { get; init; } = [];

    /// <summary>The watched seeds, as texts.</summary>
    public string[] Seeds { get; init; } = [];

    /// <summary>Those of them that the function has set itself, and not a library or the code as it was loaded.</summary>
    public string[] OwnSeeds { get; init; } = [];
}
