using System.Collections.Immutable;

namespace DemoFl.Tables;

/// <summary>The column of a file that each field of a schema reads, by its name or by the owner's mapping. Immutable.</summary>
internal sealed class FieldColumns
{
    private readonly TableReader _table;
    private readonly TableSchema _schema;
    private readonly TableMapping _mapping;
    private readonly int[] _columns;

    /// <param name="table">The file.</param>
    /// <param name="schema">The fields.</param>
    /// <param name="mapping">The owner's mapping.</param>
    /// <param name="isKept">Whether a field's values come from a kept column, and not from the file.</param>
    /// <exception cref="InvalidDataException">The mapping names an unknown column.</exception>
    public FieldColumns(TableReader table, TableSchema schema, TableMapping mapping, Func<int, bool> isKept)
    {
        _table = table;
        _schema = schema;
        _mapping = mapping;
        _columns = [.. schema.Fields.Select((field, index) => isKept(index) ? -1 : Find(field.Name))];

        int Find(string field) => SchemaRows.ColumnOf(table, field, mapping.Of(field).Column);
    }

    /// <summary>The names of the file's columns that no field reads.</summary>
    public ImmutableArray<string> Unused => [.. _table.Columns.Where((_, column) => !_columns.Contains(column))];

    /// <summary>The index of a field's column; -1 if the file lacks it.</summary>
    public int this[int field] => _columns[field];

    public bool Has(int field) => _columns[field] >= 0;

    /// <summary>The file's name for a field's column; empty if the file lacks it.</summary>
    public string NameOf(int field) => Has(field) ? _table.Columns[_columns[field]] : "";

    /// <summary>How a field reads its column; null if the column is absent or excluded.</summary>
    public ColumnReading? ReadingOf(int field)
    {
        var declared = _schema.Fields[field];
        if (!Has(field) || declared.IsExcluded)
        {
            return null;
        }

        var ofSameColumn = _schema.Fields.Where((_, other) => _columns[other] == _columns[field]);
        bool bypassesMapping = !IsMapped(declared) && ofSameColumn.Any(IsMapped);
        return ColumnReading.Of(NameOf(field), declared, field == _schema.Identifier, bypassesMapping);
    }

    private bool IsMapped(SchemaField field) => _mapping.Fields.ContainsKey(field.Name);
}
