using DemoFl.Protocol;
using Google.Protobuf;
using Google.Protobuf.Collections;

namespace DemoFl.Wire;

/// <summary>Converts a cluster's <see cref="Configuration"/> to and from its message.</summary>
internal static class Configurations
{
    /// <summary>Room for the names, addresses and keys of <see cref="ConsensusRules.MaxMembers"/> servers.</summary>
    public const int MaxContentBytes = 32 * 1024;

    public static V1.ConsensusConfiguration ToWire(Configuration value) =>
        new()
        {
            Number = (ulong)value.Number,
            Voters = { value.Voters.Select(Field.Of) },
            Version = value.Target.Version,
            Wanted = { value.Target.Members.Select(Field.Of) },
            Content = ByteString.CopyFrom([.. value.Target.Content]),
        };

    /// <exception cref="WireFormatException">Malformed, or beyond a limit.</exception>
    public static Configuration FromWire(V1.ConsensusConfiguration value)
    {
        var content = Field.Bytes(value.Content, "configuration.content", MaxContentBytes);
        var target = new MembershipTarget(value.Version, Members(value.Wanted, "configuration.wanted"), new(content.ToArray()));
        return new Configuration(Field.Index(value.Number, "configuration.number"), Members(value.Voters, "configuration.voters"), target);
    }

    private static ValueList<NodeId> Members(RepeatedField<ByteString> ids, string field)
    {
        var members = Field.List(ids, field, ConsensusRules.MaxMembers, id => Field.Node(id, field));
        return members.Length > 0 && members.Distinct().Count() == members.Length
            ? new(members)
            : throw new WireFormatException($"{field} is empty, or names a member twice.");
    }
}
