using System.Text.Json.Serialization;
using DemoFl.Protocol;

namespace DemoFl.Relay.Pages;

/// <summary>A node.</summary>
/// <param name="Id">64 hex digits.</param>
/// <param name="Name">Its name.</param>
/// <param name="Present">It is connected.</param>
/// <param name="Keyed">It has keys with every leader of the term.</param>
/// <param name="Slot">The slot it holds, or null.</param>
/// <param name="Part">Its state in the open round, or else in the last one.</param>
/// <param name="Why">The reason that it skips the round or was rejected.</param>
/// <param name="Awaited">The round is waiting for this leader's response.</param>
/// <param name="Silent">A leader that misses heartbeats, or that parties report as unresponsive.</param>
internal sealed record NodeRow(
    string Id,
    string Name,
    bool Present,
    bool Keyed = false,
    int? Slot = null,
    [property: JsonConverter(typeof(JsonStringEnumConverter<NodePart>))] NodePart Part = NodePart.Idle,
    string? Why = null,
    bool Awaited = false,
    bool Silent = false
)
{
    /// <summary>
    /// The category of <see cref="Why"/>: an <see cref="OutCause"/>, an <see cref="RejectionCause"/> for a disconnected node, or null.
    /// </summary>
    public string? Cause { get; init; }

    /// <summary>Whether the node is a spare, which only leads.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool WithoutData { get; init; }
}

/// <summary>The reason that the server rejected or evicted a node.</summary>
internal enum RejectionCause
{
    /// <summary>An operator removed it.</summary>
    Removed,

    /// <summary>A newer roster does not list it.</summary>
    Unlisted,

    /// <summary>It proved its identity but was not admitted.</summary>
    Refused,

    /// <summary>It lacks an ability that the run needs.</summary>
    Outdated,
}
