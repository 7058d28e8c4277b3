using DemoFl.Learning;

namespace DemoFl.Cli.Commands;

/// <summary>Inputs for prediction: all rows of a table, or one split of another dataset.</summary>
/// <param name="Examples">The model's inputs.</param>
/// <param name="Of">Description for output, such as "the rows of new.csv".</param>
/// <param name="Rows">The table; null for other datasets.</param>
internal sealed record Questions(Dataset Examples, string Of, TableRows? Rows)
{
    /// <summary>An example's label; null if it is unlabelled.</summary>
    public int? LabelOf(int index) => Rows is null ? Examples.LabelOf(index) : Rows.Labels[index];

    /// <summary>A class's name, or its index if the table has no name for it.</summary>
    public string NameOf(int number) => Examples.Names?.Classes?.ElementAtOrDefault(number) ?? $"{number}";
}
