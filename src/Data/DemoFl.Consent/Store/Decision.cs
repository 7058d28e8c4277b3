using System.Text.Json.Serialization;

namespace DemoFl.Consent;

internal enum RequestState
{
    Pending,
    Approved,
    Denied,

    /// <summary>Undecided, and no job waits for it any longer.</summary>
    Withdrawn,

    /// <summary>A project that its owner has ended.</summary>
    Ended,

    /// <summary>The approval of a job that is over. It is kept only for comparison with the next job.</summary>
    Lapsed,

    /// <summary>A version of a project that was approved until its owner approved another.</summary>
    Replaced,
}

/// <summary>An ask with its owner's decision, as it is stored.</summary>
/// <param name="Ask">The version that the owner was shown.</param>
/// <param name="State">The decision.</param>
/// <param name="Time">The time at which this version was asked.</param>
internal sealed record Decision(Ask Ask, RequestState State, DateTimeOffset Time)
{
    public const int CurrentFormat = 3;

    [JsonPropertyOrder(-1)]
    public int Format { get; } = CurrentFormat;

    /// <summary>The <see cref="DenialNote"/> of a denial; null for none.</summary>
    public string? Note { get; init; }

    /// <summary>For a version of a project, the grant of its name, which has a file of its own; otherwise null.</summary>
    [JsonIgnore]
    public ProjectRecord? Project { get; init; }

    /// <summary>For a version of a project, the runs that have proposed it; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Proposals { get; init; }

    /// <summary>The risk at which a project has approved a plan in place of its owner, or null.</summary>
    public Privacy.Risk? PassedAt { get; init; }

    /// <summary>Whether the owner has denied an earlier version, so that only she can approve this one.</summary>
    public bool WasDenied { get; init; }

    /// <summary>Whether she has taken back her approval of a finding, and has approved no version of it since.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRevoked { get; init; }

    [JsonIgnore]
    public bool IsRefusal => State == RequestState.Denied || IsClosed;

    /// <summary>Whether it is a version of a project on which the owner can decide only if it is proposed again.</summary>
    [JsonIgnore]
    public bool IsClosed => State is RequestState.Ended or RequestState.Replaced;

    /// <summary>Whether the next job that needs it asks afresh.</summary>
    [JsonIgnore]
    public bool IsOver => State is RequestState.Withdrawn or RequestState.Lapsed;

    /// <summary>This decision with the state that its owner gives it.</summary>
    public Decision SetByOwner(RequestState state)
    {
        // A pending version may have replaced the approval of an earlier one, on which a job still relies.
        bool takesBack = State == RequestState.Approved || (State == RequestState.Pending && state == RequestState.Pending);
        bool isRevoked = Ask.IsFinding && state != RequestState.Approved && (IsRevoked || takesBack);
        return this with { State = state, PassedAt = null, IsRevoked = isRevoked };
    }
}
