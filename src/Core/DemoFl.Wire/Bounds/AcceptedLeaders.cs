using DemoFl.Identity;
using DemoFl.Protocol;
using DemoFl.V1;

namespace DemoFl.Wire;

/// <summary>An owner's list of leaders in a join request.</summary>
internal static class AcceptedLeaders
{
    public const int MaxCount = 256;

    private const string FieldName = "join.accepted_leaders";

    /// <summary>A name is shorter than an id, so no text is both.</summary>
    public static bool IsNameOrId(string text) =>
        NodeName.IsValid(text) || (text.Length == 2 * Hash256.Size && text.All(char.IsAsciiHexDigitLower));

    /// <summary>A longer list is cut, since the owner also accepts leaders from any part of it.</summary>
    /// <param name="list">The policy's list; null for any leaders.</param>
    /// <param name="self">The node's name, which keeps a list that names nobody from meaning anybody.</param>
    public static IEnumerable<string> ToWire(IEnumerable<string>? list, string self) =>
        list?.Where(IsNameOrId).Take(MaxCount).DefaultIfEmpty(self) ?? [];

    /// <exception cref="WireFormatException">The list is too long, or an entry is neither a name nor an id.</exception>
    public static ValueList<string> FromWire(JoinRequest request) => new(Field.List(request.AcceptedLeaders, FieldName, MaxCount, Checked));

    private static string Checked(string entry) =>
        IsNameOrId(entry) ? entry : throw new WireFormatException($"{FieldName} has an entry that is neither a name nor an id.");
}
