namespace DemoFl.Relay.Pages;

/// <summary>Numbers the changes to what several ledgers hold.</summary>
internal sealed class ChangeCount
{
    public long Last { get; private set; }

    public long Next() => ++Last;
}

/// <summary>
/// Rows by key, each with the number of its last change: whoever has seen the changes up to a number needs only the rows behind it. Not thread-safe.
/// </summary>
internal sealed class Ledger<TKey, TRow>(ChangeCount changes)
    where TKey : notnull
    where TRow : class
{
    private readonly Dictionary<TKey, (long Change, TRow Row)> _rows = [];

    public IEnumerable<TRow> Rows => _rows.Values.Select(r => r.Row);

    public TRow? Find(TKey key) => _rows.GetValueOrDefault(key).Row;

    /// <summary>Sets a row; one that is as it was has not changed.</summary>
    public void Put(TKey key, TRow row)
    {
        if (!row.Equals(Find(key)))
        {
            _rows[key] = (changes.Next(), row);
        }
    }

    /// <summary>Changes a row, if there is one.</summary>
    public void Change(TKey key, Func<TRow, TRow> change)
    {
        if (Find(key) is { } row)
        {
            Put(key, change(row));
        }
    }

    /// <summary>Changes every row.</summary>
    public void ChangeAll(Func<TKey, TRow, TRow> change)
    {
        foreach (var key in _rows.Keys.ToArray())
        {
            Change(key, row => change(key, row));
        }
    }

    /// <summary>Forgets a row. Nobody who has seen it is told.</summary>
    public void Remove(TKey key) => _rows.Remove(key);

    /// <summary>What has changed behind this change.</summary>
    public IReadOnlyList<TRow> Since(long change) => [.. _rows.Values.Where(r => r.Change > change).OrderBy(r => r.Change).Select(r => r.Row)];
}
