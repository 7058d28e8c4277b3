using System.Security.Cryptography;
using System.Text;

namespace DemoFl.Identity;

/// <summary>
/// Counts how often each key, token and role was removed or admitted again; an odd count means that it is removed. Counts never fall, so a
/// roster with a lower one was signed without knowledge of a removal, whatever its version. Immutable.
/// </summary>
/// <param name="counts">The counts above zero, by the id of the key, token or role.</param>
internal sealed class RemovalHistory(IReadOnlyDictionary<string, int> counts)
{
    public static readonly RemovalHistory Empty = new(new Dictionary<string, int>());

    public IReadOnlyDictionary<string, int> Counts => counts;

    /// <summary>The history of a roster that succeeds all of the earlier ones.</summary>
    public static RemovalHistory Of(RosterContent content, IReadOnlyList<RosterContent> earlier)
    {
        var next = new Dictionary<string, int>();
        var listed = IdsIn(content).ToHashSet();
        var revoked = earlier.Append(content).SelectMany(roster => roster.Revoked).Select(key => IdOf(key.Span)).ToHashSet();
        foreach (string id in earlier.SelectMany(roster => IdsIn(roster).Concat(roster.History.Counts.Keys)).Union(revoked))
        {
            // A roster without a history still names its revoked keys.
            int count = earlier.Select(roster => roster.History.CountOf(id)).Append(revoked.Contains(id) ? 1 : 0).Max();
            bool wasRemoved = int.IsOddInteger(count);
            if (wasRemoved == listed.Contains(id))
            {
                count++;
            }

            if (count > 0)
            {
                next[id] = count;
            }
        }

        return new RemovalHistory(next);
    }

    /// <summary>The ids of the keys, tokens and roles that a roster lists.</summary>
    public static IEnumerable<string> IdsIn(RosterContent content)
    {
        var keys = content.Members.Entries.Select(entry => IdOf(entry.PublicKey.Span));
        var tokens = content.People.Select(person => IdOf(person.TokenHash));
        var roles = content.People.Select(person => IdOf($"{person.TokenHash} {person.Role}"));
        return keys.Concat(tokens).Concat(roles);
    }

    public bool Revokes(RosterPerson person) => int.IsOddInteger(CountOf(IdOf(person.TokenHash)));

    public bool Includes(RemovalHistory other) => other.Counts.All(entry => CountOf(entry.Key) >= entry.Value);

    private static string IdOf(string text) => IdOf(Encoding.UTF8.GetBytes(text));

    private static string IdOf(ReadOnlySpan<byte> value) => Convert.ToHexStringLower(SHA256.HashData(value), 0, 16);

    private int CountOf(string id) => counts.GetValueOrDefault(id);
}
