using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>Sketches the persons that a model learns from, so that the disclosure log counts the persons by whom two jobs differ.</summary>
internal static class ModelPersons
{
    /// <summary>The sketch's key for trees. Control characters keep it apart from the names of columns.</summary>
    public const string TreesKey = "\u0010persons of trees";

    /// <summary>Its key for the preparation of training, all of whose keys are features.</summary>
    public static readonly string TrainingKey = $"{SketchKeys.Feature("")} persons";

    /// <summary>Has one value for each person, which changes with their number of rows.</summary>
    public static ColumnVersion Of(Persons persons, ulong salt)
    {
        var sketch = new ColumnVersion(salt);
        foreach (var (key, rows) in Enumerable.Range(0, persons.Rows).CountBy(persons.KeyOf))
        {
            sketch.Add(row: 0, Mixing.Of(key) + (ulong)rows);
        }

        return sketch;
    }
}
