using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>The assignment of parties to groups, and the training progress. Stored as JSON with the model.</summary>
/// <param name="Members">
/// Each group's sorted hexadecimal party ids; empty for a dropped group. There are no groups before the roll call.
/// </param>
/// <param name="Steps">The equivalent round count of an ungrouped run: each step counts as one, the roll call as none.</param>
internal sealed record TrainingGroups(ImmutableArray<ImmutableArray<string>> Members, int Steps)
{
    /// <summary>The minimum number of groups whose median tolerates one poisoned group.</summary>
    public const int Fewest = 3;

    /// <summary>Assigns parties to groups of near-equal size, shuffled by the run's seed.</summary>
    public static ImmutableArray<ImmutableArray<string>> Deal(ImmutableArray<NodeId> parties, int groups, ulong seed)
    {
        int[] order = [.. Enumerable.Range(0, parties.Length)];
        new SeededRandom(seed).Shuffle(order);
        return [.. Enumerable.Range(0, groups).Select(MembersOf)];

        ImmutableArray<string> MembersOf(int group)
        {
            var dealt = order.Where((_, position) => position % groups == group);
            var ids = dealt.Select(party => parties[party].Value).Order();
            return [.. ids.Select(id => id.ToString())];
        }
    }

    /// <summary>The indices of the intact groups.</summary>
    [JsonIgnore]
    public IEnumerable<int> Whole => Enumerable.Range(0, Members.Length).Where(g => !Members[g].IsEmpty);

    /// <summary>A group's parties.</summary>
    public ImmutableArray<NodeId> PartiesOf(int group) =>
        [.. Members[group].Select(id => new NodeId(new Hash256(Convert.FromHexString(id))))];

    /// <summary>Returns a copy with a group dropped.</summary>
    public TrainingGroups Without(int group) => this with { Members = Members.SetItem(group, []) };

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, TrainingGroupsJson.Default.TrainingGroups);

    /// <exception cref="InvalidDataException">The bytes are not a group assignment.</exception>
    public static TrainingGroups Read(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return
                JsonSerializer.Deserialize(bytes, TrainingGroupsJson.Default.TrainingGroups)
                    is { Members.IsDefault: false, Steps: >= 0 } groups
                ? groups
                : throw new InvalidDataException("The stored group assignment is invalid.");
        }
        catch (JsonException e)
        {
            throw new InvalidDataException("The stored group assignment is invalid.", e);
        }
    }
}

/// <summary>JSON serialisation of the groups.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(TrainingGroups))]
internal sealed partial class TrainingGroupsJson : JsonSerializerContext;
