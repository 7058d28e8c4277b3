using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace DemoFl.Consent;

/// <summary>
/// The one grant of a project's name on one dataset, with its history. Each version has a <see cref="Decision"/>, but only the approval of
/// the <see cref="Current"/> one counts, so one write replaces a version or ends them all. Immutable.
/// </summary>
/// <param name="Name">The project's name.</param>
/// <param name="Narrowing">The owner's restrictions, which hold for every version.</param>
/// <param name="Current">The ID of the version that she has approved last, even if she has since revoked that; null for none.</param>
/// <param name="Former">The versions that she has approved before, each as replaced or as ended.</param>
/// <param name="IsEnded">Whether she has ended the project, and has approved no version since.</param>
internal sealed record ProjectRecord(
    string Name,
    Narrowing Narrowing,
    string? Current,
    ImmutableSortedDictionary<string, RequestState> Former,
    bool IsEnded
)
{
    public const int CurrentFormat = 1;

    [JsonPropertyOrder(-1)]
    public int Format { get; } = CurrentFormat;

    /// <summary>The IDs of all versions that she has ever approved.</summary>
    [JsonIgnore]
    public IEnumerable<string> Versions => Former.Keys.Append(Current).OfType<string>();

    /// <summary>The record of a project on which the owner has decided nothing.</summary>
    public static ProjectRecord Empty(string name) =>
        new(name, Narrowing.None, Current: null, ImmutableSortedDictionary<string, RequestState>.Empty, IsEnded: false);

    /// <summary>Whether she has ever approved a version.</summary>
    public bool HasApproved(string version) => version == Current || Former.ContainsKey(version);

    public bool HasReplaced(string version) => Former.GetValueOrDefault(version) == RequestState.Replaced;

    /// <summary>A version's stored decision as it holds now. An approval that this record lacks has never taken effect.</summary>
    public Decision AppliedTo(Decision stored)
    {
        string version = stored.Ask.Id;
        bool isVoid = stored.State == RequestState.Approved && version != Current;
        var state = isVoid ? Former.GetValueOrDefault(version, RequestState.Pending) : stored.State;
        return stored with { State = state, Project = this };
    }

    public ProjectRecord WithApproved(string version)
    {
        var former = Current is null ? Former : Former.SetItem(Current, RequestState.Replaced);
        return this with { Current = version, Former = former.Remove(version), IsEnded = false };
    }

    public ProjectRecord Ended()
    {
        var former = Versions.ToImmutableSortedDictionary(version => version, _ => RequestState.Ended);
        return this with { Current = null, Former = former, IsEnded = true };
    }
}
