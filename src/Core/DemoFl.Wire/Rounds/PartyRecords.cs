using DemoFl.Protocol;

namespace DemoFl.Wire;

/// <summary>Maps the record of a run's parties to and from its stored form. An absent record stays absent.</summary>
internal static class PartyRecords
{
    /// <summary>A run that samples can have more parties than one round.</summary>
    public const int MaxParties = 1 << 20;

    public static V1.StoredParties? ToWire(PartyRecord? record) =>
        record is null
            ? null
            : new V1.StoredParties
            {
                Parties = { record.Parties.Select(Stored) },
                Fixed = record.IsFixed,
                SampledIndividually = record.IsSampledIndividually,
                TooSmall = { record.TooSmall },
                Away = { record.Away },
            };

    /// <exception cref="WireFormatException">A field is out of its bounds, or a party is listed twice.</exception>
    public static PartyRecord? FromWire(V1.StoredParties? stored)
    {
        if (stored is null)
        {
            return null;
        }

        var parties = new ValueList<RecordedParty>(Field.List(stored.Parties, "parties", MaxParties, Recorded));
        if (parties.DistinctBy(party => party.Node).Count() != parties.Count)
        {
            throw new WireFormatException("parties names a party twice.");
        }

        return new PartyRecord(parties)
        {
            IsFixed = stored.Fixed,
            IsSampledIndividually = stored.SampledIndividually,
            TooSmall = Names(stored.TooSmall, "too_small"),
            Away = Names(stored.Away, "away"),
        };
    }

    private static ValueList<string> Names(Google.Protobuf.Collections.RepeatedField<string> names, string field) =>
        new(Field.List(names, field, MaxParties, name => Field.Text(name, field)));

    private static V1.StoredParty Stored(RecordedParty party) =>
        new()
        {
            Node = Field.Of(party.Node),
            Name = party.Name,
            Group = (uint)party.Group,
            Cell = (uint)party.Cell,
            EvaluationCell = (uint)party.EvaluationCell,
        };

    private static RecordedParty Recorded(V1.StoredParty party) =>
        new(Field.Node(party.Node, "party.node"), Field.Text(party.Name, "party.name"))
        {
            Group = Field.Int(party.Group, "party.group", MaxParties),
            Cell = Field.Int(party.Cell, "party.cell", MaxParties),
            EvaluationCell = Field.Int(party.EvaluationCell, "party.evaluation_cell", MaxParties),
        };
}
