using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Variables that a site computes from all its rows at once, such as propensity weights or folds. Their values never leave the site.
/// </summary>
internal sealed class SiteVariables
{
    /// <summary>Keys number the definitions, so each replay gives the same ones, and a site can keep values between rounds.</summary>
    private readonly Dictionary<string, Func<StudyRows, double[]>> _definitions = [];

    /// <summary>Adds a variable. It cannot be evaluated row by row, so only the indexer of <see cref="StudyRows"/> reads it.</summary>
    public RowExpression Define(string name, Func<StudyRows, double[]> compute)
    {
        var variable = new RowExpression(FieldType.Number, _ => double.NaN) { Name = name, Key = $"defined {_definitions.Count}" };
        _definitions.Add(variable.Key, compute);
        return variable;
    }

    /// <summary>A site's values of a variable; null if it is not defined here.</summary>
    public double[]? ValuesAt(StudyRows rows, RowExpression variable) => _definitions.GetValueOrDefault(variable.Key)?.Invoke(rows);

    /// <summary>Lets a site's rows compute these variables.</summary>
    public void SupplyTo(StudyRows rows) => rows.Supplier = variable => ValuesAt(rows, variable);
}
