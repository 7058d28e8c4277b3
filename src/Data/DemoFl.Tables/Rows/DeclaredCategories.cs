namespace DemoFl.Tables;

/// <summary>The categories that a file declares for a column, as for a pandas categorical, a Polars enum or an R factor.</summary>
/// <param name="Values">In the declared order, unused ones too; empty if the file does not keep the order.</param>
/// <param name="IsOrdered">Whether they are declared ordinal.</param>
internal sealed record DeclaredCategories(string[] Values, bool IsOrdered)
{
    /// <summary>Whether even an alphabetical order is meant, as that of an R factor is for every model.</summary>
    public bool IsBinding { get; init; } = IsOrdered;
}
