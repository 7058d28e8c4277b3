namespace DemoFl.Tables;

/// <summary>The rows of one or more Parquet files, header first. The columns of later files are matched by name.</summary>
internal sealed class ParquetRows(ParquetPart[] parts) : IRowSource
{
    private ParquetFile? _file;
    private string[] _names = [];
    private int[] _order = [];
    private int _part,
        _line;

    public bool? HasNames => true;

    public bool Read(Row row)
    {
        row.Begin(++_line);
        try
        {
            return _file is null ? ReadHeader(row) : ReadValues(row);
        }
        catch (Exception e) when (e is not (OutOfMemoryException or InvalidDataException))
        {
            // Corrupt input surfaces as any exception of a bounds check, the footer parser or a codec.
            string reason = e is ArgumentException or IndexOutOfRangeException or OverflowException
                ? "it is corrupt"
                : e.Message.TrimEnd('.');
            throw new InvalidDataException($"{parts[_part].Path} is not a readable Parquet file ({reason}); write it again.", e);
        }
    }

    public DeclaredCategories? CategoriesOf(string column) => _file?.CategoriesOf(column);

    public void Dispose() => _file?.Dispose();

    private bool ReadHeader(Row row)
    {
        _file = new ParquetFile(parts[0]);
        _names = _file.Names;
        _order = [.. Enumerable.Range(0, _names.Length)];
        Array.ForEach(_names, name => row.Add(name));
        return true;
    }

    private bool ReadValues(Row row)
    {
        while (!_file!.Read(row, _order))
        {
            if (_part + 1 == parts.Length)
            {
                return false;
            }

            _file.Dispose();
            _file = new ParquetFile(parts[++_part]);
            _order = OrderOf(_file.Names);
        }

        return true;
    }

    private int[] OrderOf(string[] names)
    {
        var expected = _names.ToLookup(name => name);
        var found = names.Index().ToLookup(c => c.Item, c => c.Index);
        bool IsOnceInEach(string name) => expected[name].Count() == 1 && found[name].Count() == 1;
        if (_names.Concat(names).FirstOrDefault(name => !IsOnceInEach(name)) is { } odd)
        {
            throw new InvalidDataException(
                $"{parts[_part].Path} and {parts[0].Path} differ in the column '{odd}'; give all part files the same columns."
            );
        }

        return [.. _names.Select(name => found[name].First())];
    }
}
