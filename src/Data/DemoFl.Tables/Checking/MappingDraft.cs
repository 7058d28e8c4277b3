namespace DemoFl.Tables;

/// <summary>A mapping under construction: the owner's entries plus proposals, each with its reason.</summary>
internal sealed class MappingDraft
{
    private readonly TableMapping _given;
    private readonly List<Proposal> _proposals = [];

    /// <param name="given">The owner's mapping.</param>
    public MappingDraft(TableMapping given)
    {
        _given = given;
        Mapping = given;
    }

    public TableMapping Mapping { get; private set; }

    /// <summary>Whether values may be proposed as missing. An extension of the schema takes them as written instead.</summary>
    public bool ProposesMissing { get; init; } = true;

    public IReadOnlyList<Proposal> Proposals => _proposals;

    /// <summary>Whether the owner's mapping has an entry for the field.</summary>
    public bool IsGiven(SchemaField field) => _given.Fields.ContainsKey(field.Name);

    public void Propose(SchemaField field, string what, string why, Func<FieldMapping, FieldMapping> change)
    {
        _proposals.Add(new Proposal(field.Name, what, why));
        Mapping = Mapping with { Fields = Mapping.Fields.SetItem(field.Name, change(Mapping.Of(field.Name))) };
    }

    /// <summary>Proposes a missing-value marker.</summary>
    public void ProposeMissing(SchemaField field, string cell, string why)
    {
        if (ProposesMissing)
        {
            Propose(field, $"'{cell}' means missing", why, m => m with { Missing = m.Missing.Add(cell) });
        }
    }
}
