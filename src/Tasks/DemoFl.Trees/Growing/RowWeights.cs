using System.Text;
using DemoFl.Tables;

namespace DemoFl.Trees;

/// <summary>The column that multiplies each row's gradient and Hessian, as XGBoost's sample weights do. It is no feature.</summary>
internal sealed class RowWeights
{
    /// <summary>Larger bounds would leave the Hessians of ordinary rows too few bits.</summary>
    private const double MaxBound = 1_000;

    private RowWeights(SchemaField field) => Field = field;

    public SchemaField Field { get; }

    /// <summary>The schema's maximum, which bounds the fixed-point sums.</summary>
    public double Bound => Field.Maximum!.Value;

    /// <summary>The form in <see cref="TreeSettings.RowWeights"/>: a schema of this one column.</summary>
    public string Text => new TableSchema([Field]).ToJson();

    /// <exception cref="InvalidDataException">The schema has no such column, or it cannot hold weights.</exception>
    public static RowWeights Of(TableSchema schema, string name)
    {
        var field = schema.Inputs.Select(index => schema.Fields[index]).FirstOrDefault(input => input.Name == name);
        if (field is not { IsNumeric: true })
        {
            throw new InvalidDataException($"row-weights is '{name}', which is no numeric input of the schema. Name one that is.");
        }

        if (field is not { Minimum: >= 0, Maximum: > 0 and <= MaxBound })
        {
            throw new InvalidDataException(
                $"row-weights is '{name}', which needs bounds within 0 and {MaxBound} in the schema. Set its minimum and maximum, and "
                    + "divide larger weights by a constant."
            );
        }

        return new RowWeights(field);
    }

    /// <summary>The weights of a run; null if its rows count alike.</summary>
    /// <exception cref="InvalidDataException">The settings' text is malformed.</exception>
    public static RowWeights? Of(TreeSettings settings)
    {
        if (settings.RowWeights is not { } text)
        {
            return null;
        }

        var schema = TableSchema.Parse(Encoding.UTF8.GetBytes(text));
        return Of(schema, schema.Fields[0].Name);
    }

    /// <summary>The model's schema, which lacks this column.</summary>
    public TableSchema RemoveFrom(TableSchema schema) => schema.WithFields(schema.Fields.Where(field => field.Name != Field.Name));

    /// <summary>The schema by which a party reads its table. This column is the last.</summary>
    public TableSchema AddTo(TableSchema schema) => schema.WithFields(schema.Fields.Add(Field));

    /// <summary>The current row's weight, in a table that is read by the schema of <see cref="AddTo"/>.</summary>
    /// <exception cref="InvalidDataException">It is missing.</exception>
    public float ValueIn(SchemaRows rows, string path)
    {
        double weight = rows[rows.Schema.Fields.Length - 1];
        return double.IsNaN(weight)
            ? throw new InvalidDataException(
                $"{path}: a row has no valid weight in '{Field.Name}'. Give it one within the schema's bounds."
            )
            : (float)weight;
    }
}
