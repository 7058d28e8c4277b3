namespace DemoFl.Tables;

/// <summary>The columns that site functions have computed from a table, as far as one job may read them.</summary>
internal interface IKeptColumns
{
    /// <summary>A field's value for each row of the table: a number, a category's index, or NaN.</summary>
    /// <exception cref="InvalidDataException">The job has no such column for the table as it is now.</exception>
    double[] Read(SchemaField field);

    /// <summary>Returns if the column still belongs to the table.</summary>
    /// <inheritdoc cref="Read" path="/exception"/>
    void Require(SchemaField field);
}

/// <summary>The kept columns of a job that has announced none.</summary>
internal sealed class NoKeptColumns : IKeptColumns
{
    public static NoKeptColumns Instance { get; } = new();

    public double[] Read(SchemaField field) => throw Refusal(field);

    public void Require(SchemaField field) => throw Refusal(field);

    public static InvalidDataException Refusal(SchemaField field) =>
        new($"'{field.Name}' is a kept column, which only the studies, training and site functions of its project can use.");
}
