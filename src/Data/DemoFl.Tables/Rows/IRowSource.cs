namespace DemoFl.Tables;

/// <summary>A forward-only reader of raw rows, for any file format.</summary>
internal interface IRowSource : IDisposable
{
    /// <summary>Whether the first row is a header; null if that must be detected.</summary>
    bool? HasNames => null;

    /// <summary>The separator of a text file; null for a typed format.</summary>
    char? Delimiter => null;

    /// <summary>Reads the next row, blank ones too; false at the end.</summary>
    /// <exception cref="InvalidDataException">The file is damaged there.</exception>
    bool Read(Row row);

    /// <summary>The categories that the file declares for a column, or null. Call it after reading the rows.</summary>
    DeclaredCategories? CategoriesOf(string column) => null;
}
