using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Analytics;

/// <summary>Sketches with one entry for each person, from which the disclosure log counts the persons that two answers differ in.</summary>
internal static class PersonSketch
{
    /// <summary>
    /// Sketches each person's values, in any order and without blanks. A single value stands for itself, so that the sketch can be compared
    /// with one from before the table had repeats. Identifiers are no part of it, because an export may change them all.
    /// </summary>
    public static ColumnVersion Of(Persons persons, int[] rows, Func<int, ulong> hashOf, ulong salt)
    {
        var entries = new (ulong Sum, ulong Value)[persons.Count];
        foreach (int row in rows)
        {
            ulong hash = hashOf(row);
            if (!ColumnVersion.IsBlank(hash))
            {
                ref var entry = ref entries[persons[row]];
                entry.Sum += Mixing.Of(hash);
                entry.Value = entry.Value == 0 ? hash : entry.Sum;
            }
        }

        var sketch = new ColumnVersion(salt);
        foreach (var (_, value) in entries)
        {
            if (value != 0)
            {
                sketch.Add(row: 0, value);
            }
        }

        return sketch;
    }

    /// <summary>The log's key for a column's sketch by person.</summary>
    public static string KeyOf(string column) => SketchKeys.ByPerson(column);

    /// <summary>Sketches who is in a set of rows, and with how many. That holds across versions of a table, in any order.</summary>
    public static RowSetSketch.PersonSet OfSet(Persons persons, int[] rows, ulong salt) =>
        RowSetSketch.PersonSet.Of(persons.CountIn(rows), Of(persons, rows, persons.KeyOf, salt));
}
