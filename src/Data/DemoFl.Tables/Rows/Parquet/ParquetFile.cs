using Parquet;
using Parquet.Meta;

namespace DemoFl.Tables;

/// <summary>
/// Reads one Parquet file row by row, with one page and one dictionary per column in memory. Parquet.Net parses only the footer: it
/// loads whole row groups, and cannot decode float16 or the booleans and decimals of version 2 pages.
/// </summary>
internal sealed class ParquetFile : IDisposable
{
    private const string PandasIndex = "__index_level_";

    private readonly BinaryReader _file;
    private readonly Queue<RowGroup> _groups;
    private readonly List<(string Name, Action<Row> AddNext)> _columns = [];
    private readonly List<(int Leaf, ParquetColumn Column)> _stored = [];
    private readonly Dictionary<string, (ParquetColumn Column, DeclaredCategories Declared)> _categorical = [];
    private long _rowsLeft;

    public ParquetFile(ParquetPart part)
    {
        _file = new BinaryReader(File.OpenRead(part.Path));
        try
        {
            TableLimits.CheckColumns(part.Path, PeekColumnCount());
            var footer = ReadFooterAsync().GetAwaiter().GetResult();
            long bytes = footer.RowGroups.SelectMany(g => g.Columns).Sum(c => c.MetaData?.TotalUncompressedSize ?? 0);
            TableLimits.CheckRows(part.Path, RowCount(footer));
            TableLimits.CheckUnpackedSize(part.Path, _file.BaseStream.Length, bytes);
            _groups = new Queue<RowGroup>(footer.RowGroups.Where(g => g.NumRows > 0));
            AddColumns(footer, part.Path);
            foreach (var (name, value) in part.Partitions.ExceptBy(Names, p => p.Name))
            {
                _columns.Add((name, row => row.Add(value)));
            }
        }
        catch
        {
            _file.Dispose();
            throw;
        }
    }

    public static ReadOnlySpan<byte> Magic => "PAR1"u8;

    public string[] Names => [.. _columns.Select(c => c.Name)];

    /// <summary>Adds the next row's cells in the given order of columns; false at the end.</summary>
    public bool Read(Row row, int[] order)
    {
        if (_rowsLeft == 0 && !StartGroup())
        {
            return false;
        }

        _rowsLeft--;
        foreach (int column in order)
        {
            _columns[column].AddNext(row);
        }

        return true;
    }

    /// <inheritdoc cref="IRowSource.CategoriesOf"/>
    public DeclaredCategories? CategoriesOf(string name) =>
        _categorical.TryGetValue(name, out var found) ? found.Declared with { Values = found.Column.Dictionary } : null;

    public void Dispose() => _file.Dispose();

    /// <summary>A row group's count is corrupt if both the file's total and the group's columns contradict it.</summary>
    private static long RowCount(FileMetaData footer)
    {
        long rows = footer.RowGroups.Sum(g => g.NumRows);
        if (rows != footer.NumRows && !footer.RowGroups.All(IsConfirmed))
        {
            throw new ParquetException("its row counts disagree");
        }

        return rows;

        static bool IsConfirmed(RowGroup group) => group.Columns.Any(column => column.MetaData?.NumValues == group.NumRows);
    }

    /// <summary>Reads only the schema's root, since the footer of a very wide table could fill the memory. Zero if narrow.</summary>
    private int PeekColumnCount()
    {
        const int Trailer = 8,
            VersionField = 0x15,
            SchemaField = 0x19,
            LongListOfStructs = 0xFC,
            NumChildren = 5;
        var stream = _file.BaseStream;
        stream.Position = stream.Length - Trailer;
        int footerBytes = _file.ReadInt32();
        stream.Position = Magic.SequenceEqual(_file.ReadBytes(Magic.Length))
            ? stream.Length - Trailer - footerBytes
            : throw new ParquetException("it is truncated");
        bool hasLongSchema = _file.ReadBytes(4) is [VersionField, _, SchemaField, LongListOfStructs];
        if (!hasLongSchema || _file.Read7BitEncodedInt() <= TableReader.MaxColumns)
        {
            return 0;
        }

        var root = ThriftStruct.Read(_file);
        return (int)root.GetValueOrDefault((ThriftStruct.Top, NumChildren));
    }

    private async Task<FileMetaData> ReadFooterAsync()
    {
        await using var reader = await ParquetReader.CreateAsync(_file.BaseStream);
        return reader.Metadata!;
    }

    private bool StartGroup()
    {
        if (!_groups.TryDequeue(out var group))
        {
            return false;
        }

        _rowsLeft = group.NumRows;
        foreach (var (leaf, column) in _stored)
        {
            column.Start(
                group.Columns[leaf] is { CryptoMetadata: null, MetaData: { } chunk } ? chunk : throw new ParquetException("it is encrypted")
            );
        }

        return true;
    }

    /// <summary>Walks the schema, which lists a tree depth-first. A row group has one column chunk per leaf.</summary>
    private void AddColumns(FileMetaData footer, string path)
    {
        var hints = new WriterHints(footer, path);
        for (int at = 1, leaf = 0; at < footer.Schema.Count; )
        {
            var field = footer.Schema[at];
            if (field.NumChildren > 0 || field.Type is null || field.RepetitionType == FieldRepetitionType.REPEATED)
            {
                _columns.Add((field.Name, row => row.AddUnreadable("has several values in a cell; give each a column of its own")));
            }
            else if (!field.Name.StartsWith(PandasIndex, StringComparison.Ordinal))
            {
                var column = new ParquetColumn(_file, field, LogicalTypes.ConverterOf(field, hints));
                _stored.Add((leaf, column));
                _columns.Add((field.Name, column.AddNext));
                if (hints.Categoricals.TryGetValue(field.Name, out var declared))
                {
                    _categorical[field.Name] = (column, declared);
                }
            }

            for (int pending = 1; pending > 0; at++)
            {
                pending += (footer.Schema[at].NumChildren ?? 0) - 1;
                leaf += footer.Schema[at] is { NumChildren: null or 0, Type: not null } ? 1 : 0;
            }
        }
    }
}
