using System.Text.Json.Serialization;
using DemoFl.Relay.Cluster;

namespace DemoFl.Relay.Pages;

/// <summary>
/// The console's full state, or the changes since a cursor: the JSON of /console.json and /console/events. See this project's README.
/// Times are milliseconds since 1970.
/// </summary>
/// <param name="Cursor">Names this state, for those who want only what comes after it.</param>
/// <param name="Whole">This is everything: what was known before is no more.</param>
/// <param name="Now">The server's time.</param>
/// <param name="Run">Null where no run is coordinated.</param>
/// <param name="Load">What moves and what waits; null as <paramref name="Run"/> is.</param>
/// <param name="Nodes">Who is there, and the last that have gone.</param>
/// <param name="Rounds">The last <see cref="RoundsView.MaxRounds"/>.</param>
/// <param name="Log">The last <see cref="FederationView.MaxLines"/> lines.</param>
internal sealed record ConsoleFrame(
    string Cursor, bool Whole, long Now, RunFacts? Run, LoadFacts? Load, IReadOnlyList<NodeRow> Nodes, IReadOnlyList<RoundRow> Rounds, IReadOnlyList<LogRow> Log)
{
    /// <summary>The jobs of a server that takes them, oldest first; null where it takes none.</summary>
    public IReadOnlyList<JobRow>? Jobs { get; init; }

    /// <summary>The numbers of all listed jobs, so that a client can drop deleted ones; null as <see cref="Jobs"/> is.</summary>
    public IReadOnlyList<uint>? Listed { get; init; }

    /// <summary>Whether the request has no token, and a user who signs in may see more jobs.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HidesJobs { get; init; }

    /// <summary>Whether a job runs that the caller may not see.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Busy { get; init; }

    /// <summary>Whether a server with one job has a roster, whose members are in results.json.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasMembers { get; init; }

    /// <summary>True if results and reasons are withheld because the request has no valid token; otherwise null.</summary>
    public bool? Locked { get; init; }

    /// <summary>All servers that hold the run; null where this one is alone.</summary>
    public IReadOnlyList<ServerRow>? Servers { get; init; }

    /// <summary>What they need an operator for, or null.</summary>
    public string? Advice { get; init; }
}

/// <summary>Something that happened, in words.</summary>
/// <param name="Number">Counts the lines.</param>
/// <param name="At">When.</param>
/// <param name="Kind">good, note, warning, bad or mended.</param>
/// <param name="Text">For people.</param>
internal sealed record LogRow(long Number, long At, string Kind, string Text)
{
    /// <summary>Whether the text has nothing but names of nodes and progress, which anyone may see.</summary>
    [JsonIgnore]
    public bool IsNeutral { get; init; }
}

/// <summary>How frames are written.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ConsoleFrame))]
internal sealed partial class ConsoleJson : JsonSerializerContext;
