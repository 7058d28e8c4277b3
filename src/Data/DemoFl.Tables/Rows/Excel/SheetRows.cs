using System.IO.Compression;
using System.Text;
using ExcelDataReader;

namespace DemoFl.Tables;

/// <summary>The rows of an Excel sheet: the named one, or the only non-empty one.</summary>
internal sealed class SheetRows : IRowSource
{
    private readonly string _path;
    private readonly Stack<IDisposable> _open = [];
    private readonly SheetTimes _times = new();
    private readonly SheetXml _xml;
    private readonly IExcelDataReader _reader;

    /// <summary>ExcelDataReader requires legacy code pages even for .xlsx files.</summary>
    static SheetRows() => Encoding.RegisterProvider(CodePagesEncodingProvider.Instance);

    /// <exception cref="InvalidDataException">The workbook is unreadable, or the sheet is ambiguous.</exception>
    public SheetRows(string path, string? sheet, CancellationToken cancellation)
    {
        _path = path;
        try
        {
            var package = Own(Guarded(() => new ZipArchive(Own(new CancellableFile(path, cancellation)))));

            // ZipArchive never inflates an entry beyond its declared length.
            var file = Own(new CancellableFile(path, cancellation));
            TableLimits.CheckUnpackedSize(path, file.Length, Guarded(() => package.Entries.Sum(entry => entry.Length)));
            _reader = Own(Guarded(() => ExcelReaderFactory.CreateOpenXmlReader(file)));
            string chosen = Choose(sheet, Guarded(FilledSheets));
            Guarded(() => GoTo(chosen));
            _xml = Own(Guarded(() => new SheetXml(package, _reader.Name)));
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public bool Read(Row row) =>
        Guarded(() =>
        {
            if (!_reader.Read())
            {
                return false;
            }

            row.Begin(_reader.Depth + 1);
            for (int i = 0; i < _reader.FieldCount; i++)
            {
                AddCell(row, i);
            }

            return true;
        });

    public void Dispose()
    {
        while (_open.TryPop(out var resource))
        {
            resource.Dispose();
        }
    }

    private T Own<T>(T resource)
        where T : IDisposable
    {
        _open.Push(resource);
        return resource;
    }

    private string Choose(string? sheet, List<string> filled)
    {
        string chosen = sheet
            ?? (
                filled.Count <= 1
                    ? filled.FirstOrDefault("")
                    : throw new InvalidDataException(
                        $"{_path}: there are tables in the sheets {string.Join(", ", filled)}; say which by sheet={filled[0]}."
                    )
            );
        return filled.Count == 0 || filled.Contains(chosen)
            ? chosen
            : throw new InvalidDataException(
                $"{_path}: there is no table in a sheet '{chosen}'; there are some in {string.Join(", ", filled)}."
            );
    }

    private void AddCell(Row row, int cell)
    {
        var stored = _xml.At(row.Line, cell);
        if (_xml.LacksResult(stored))
        {
            row.AddUnreadable("has a formula without a saved result; recalculate the workbook in Excel or LibreOffice and save it");
        }
        else if (_reader.GetCellError(cell) is { } error)
        {
            row.Add(error == CellError.NA ? "" : $"#{error}");
        }
        else
        {
            object? value = _reader.GetValue(cell);
            double? seconds = _times.SecondsOf(value, _reader.GetNumberFormatString(cell), stored.Value);
            CellValue.Add(row, seconds is null ? value : new CellValue.Seconds(seconds.Value));
        }
    }

    /// <summary>The visible, non-empty sheets.</summary>
    private List<string> FilledSheets()
    {
        var filled = new List<string>();
        do
        {
            while (_reader.VisibleState == "visible" && _reader.Read())
            {
                if (
                    Enumerable
                        .Range(0, _reader.FieldCount)
                        .Any(i => _reader.GetCellError(i) is not (null or CellError.NA) || _reader.GetValue(i) is not (null or ""))
                )
                {
                    filled.Add(_reader.Name);
                    break;
                }
            }
        } while (_reader.NextResult());
        return filled;
    }

    private bool GoTo(string sheet)
    {
        _reader.Reset();
        while (sheet.Length > 0 && _reader.Name != sheet && _reader.NextResult()) { }

        return true;
    }

    // The library throws arbitrary exception types for corrupt files.
    private T Guarded<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is not (OutOfMemoryException or IOException or OperationCanceledException))
        {
            throw new InvalidDataException(
                $"{_path} is not a readable workbook ({e.Message.TrimEnd('.')}); open it and save it as .xlsx, without a password.",
                e
            );
        }
    }
}
