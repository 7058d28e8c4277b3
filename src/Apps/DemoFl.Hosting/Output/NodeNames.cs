using DemoFl.Identity;
using DemoFl.Protocol;

namespace DemoFl.Hosting.Output;

/// <summary>The names of nodes by their ids, as far as a roster tells them: a person looks for a name. Immutable.</summary>
internal sealed class NodeNames
{
    private readonly Func<string, string?> _find;

    private NodeNames(Func<string, string?> find) => _find = find;

    public static NodeNames None { get; } = new(_ => null);

    public static NodeNames Of(Roster roster) => new(roster.Entries.Where(e => !e.IsServer)
        .ToDictionary(e => new NodeId(Hash256.Of(e.PublicKey.Span)).ToString(), e => e.Name, StringComparer.Ordinal).GetValueOrDefault);

    /// <summary>The names that a function gives; null for an unknown id.</summary>
    public static NodeNames From(Func<string, string?> find) => new(find);

    /// <summary>The name, or null.</summary>
    public string? Of(string id) => _find(id);

    /// <summary>Name and short id, or the id alone.</summary>
    public string Show(string id) => _find(id) is { } name ? $"{name} ({id})" : id;
}
