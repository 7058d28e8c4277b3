using System.Collections.Immutable;

namespace DemoFl.Protocol.Tests.Conversations;

/// <summary>Formats a message for the transcript: its name and relevant fields.</summary>
internal static class Words
{
    public static string Of(object message, Conversation world) =>
        string.Join(
            ", ",
            message
                .GetType()
                .GetProperties()
                .Where(p => p.Name != "EqualityContract")
                .Select(p => Of(p.Name, p.GetValue(message), world))
                .OfType<string>()
                .Prepend(message.GetType().Name)
        );

    private static string? Of(string name, object? value, Conversation world) =>
        value switch
        {
            Term or Round or Attempt or Slot when name != "NextRound" => $"{name.ToLowerInvariant()} {value}",
            string text => text,
            true => name,
            int parties when name == "Parties" => $"{parties} parties",
            ImmutableArray<NodeId> { IsEmpty: true } => null,
            ImmutableArray<NodeId> nodes => $"{name.ToLowerInvariant()} {Names(nodes, world)}",
            PartySet set => $"{name.ToLowerInvariant()} {Names(set.Contributions.Select(c => c.Party), world)}",
            LeaderSet leaders => $"term {leaders.Term}: {string.Join(' ', leaders.Seats.Select(s => world.NameOf(s.Holder)))}",
            RoundOrder { LocksSums: true } order => $"round {order.Round}, k_min {order.KMin}, {order.Path}",
            RoundOrder order => $"round {order.Round}, k_min {order.KMin}",
            SignedDigest digest => $"attempt {digest.Digest.Attempt}",
            _ => null,
        };

    private static string Names(IEnumerable<NodeId> nodes, Conversation world) =>
        string.Join(' ', nodes.Select(world.NameOf).Order(StringComparer.Ordinal));
}
