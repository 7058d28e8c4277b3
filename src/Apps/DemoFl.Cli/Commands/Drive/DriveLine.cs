using System.Text.Json.Serialization;
using DemoFl.Coordinator.Events;

namespace DemoFl.Cli.Commands.Drive;

/// <summary>
/// An event of <c>demofl drive</c>. Each call ends with one of <see cref="Answered"/>, <see cref="CallFailed"/> and
/// <see cref="Cancelled"/>.
/// </summary>
internal abstract record DriveLine : EventLine
{
    protected override JsonSerializerContext Context => DriveLineJson.Default;

    /// <summary>The functions are null if this machine cannot run them.</summary>
    public sealed record Opened(uint Job, ListedFunction[]? Functions) : DriveLine;

    public sealed record Progress(string Text, long Seconds) : DriveLine;

    /// <summary>The versions are by site, and then by package.</summary>
    public sealed record Answered(int Position, bool IsStored, Dictionary<string, IReadOnlyDictionary<string, string>> Versions)
        : DriveLine;

    public sealed record CallFailed(string Message, SiteFault[] Faults) : DriveLine;

    public sealed record Cancelled : DriveLine;

    public sealed record Closed : DriveLine;

    public sealed record ListedFunction(string Name, string Kind);

    /// <summary>The site is empty for the analyst's sample.</summary>
    public sealed record SiteFault(string Site, string Kind);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(DriveLine.Opened))]
[JsonSerializable(typeof(DriveLine.Progress))]
[JsonSerializable(typeof(DriveLine.Answered))]
[JsonSerializable(typeof(DriveLine.CallFailed))]
[JsonSerializable(typeof(DriveLine.Cancelled))]
[JsonSerializable(typeof(DriveLine.Closed))]
internal sealed partial class DriveLineJson : JsonSerializerContext;
