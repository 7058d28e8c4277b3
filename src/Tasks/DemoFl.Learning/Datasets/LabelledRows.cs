using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>Reads a table for a model, and notes which rows have a target and pass the filter.</summary>
internal sealed class LabelledRows(SchemaRows rows)
{
    private readonly List<int> _dropped = [];

    /// <summary>The current row's zero-based number.</summary>
    public int Number { get; private set; } = -1;

    /// <summary>The numbers of the rows that a model can use.</summary>
    public List<int> Kept { get; } = [];

    public bool Read()
    {
        if (!rows.Read())
        {
            return false;
        }

        Number++;
        if (!double.IsNaN(rows[rows.Schema.Target!.Value]))
        {
            Kept.Add(Number);
        }
        else if (rows.Filtered.Dropped > _dropped.Count)
        {
            _dropped.Add(Number);
        }

        return true;
    }

    /// <summary>The persons of the kept rows, given those of all rows; null if none has two.</summary>
    public Persons? PersonsAmong(Persons? all)
    {
        var kept = all?.Among(Kept);
        return kept?.Count < Kept.Count ? kept : null;
    }

    public FilterCounts CountsAmong(Persons? all) =>
        all is null ? new(Kept.Count, _dropped.Count) : new(all.CountIn(Kept), all.CountIn(_dropped));
}
