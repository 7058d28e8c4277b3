namespace DemoFl.JobCode;

/// <summary>The most that one job's code may use in a runtime. Null is no limit.</summary>
internal sealed record CodeLimits
{
    /// <summary>The bytes of all its processes together.</summary>
    public long? Memory { get; init; }

    /// <summary>Its processes and their threads.</summary>
    public int? Processes { get; init; }

    /// <summary>The bytes of each temporary folder, and of the folders that it shares with the node together.</summary>
    public long? Scratch { get; init; }

    /// <summary>The size of a temporary folder, which lies in memory.</summary>
    public long? Temporary => Scratch ?? Memory;

    /// <summary>Warns that the runtime's limit of this key does not hold here.</summary>
    public static void ReportUnenforced(CodeSettings settings, string key, string cause, string remedy)
    {
        string setting = settings.Setting(key, key);
        DiagnosticSink.Report(NodeCodes.CodeLimitUnenforced.Of(setting, $"This machine cannot enforce {setting}: {cause}. Fix: {remedy}."));
    }
}
