using System.Globalization;
using System.Text;

namespace DemoFl.Tables;

/// <summary>The rows of a text file with a separator between cells: comma, semicolon, tab or bar.</summary>
internal sealed class DelimitedRows : IRowSource
{
    /// <summary>The longest row, in bytes of UTF-8.</summary>
    public const int MaxRowBytes = 4 * 1024 * 1024;

    private readonly string _path;
    private readonly TextContent _text;
    private readonly LineSplitter _splitter;
    private readonly StrayQuotes _quotes;
    private byte[] _buffer = new byte[256 * 1024];
    private int _start,
        _end,
        _line = 1;
    private bool _isAll;

    public DelimitedRows(DataFile file, Encoding? encoding)
    {
        _path = file.Path;
        _text = new TextContent(file, encoding);
        Fill();
        UnsupportedFormat.Refuse(_path, _buffer.AsSpan(0, _end));
        var (separator, length) = Separator.Declared(_buffer.AsSpan(0, _end));
        _start = length;
        _line = length > 0 ? 2 : 1;
        separator ??= Separator.Find(_buffer.AsSpan(_start, _end - _start), _isAll);
        _splitter = new LineSplitter(separator.Value);
        _quotes = new StrayQuotes((char)separator.Value);
        Delimiter = (char)separator.Value;
    }

    public char? Delimiter { get; }

    public bool Read(Row row)
    {
        while (_start < _end || !_isAll)
        {
            row.Begin(_line);
            int length = _splitter.Split(_buffer.AsSpan(_start, _end - _start), _isAll, row);
            if ((length > 0 ? length : _end - _start) > MaxRowBytes)
            {
                throw new InvalidDataException(
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"{_path}:{_line}: the line is longer than {MaxRowBytes} bytes; is this a table, and is every quote closed?"
                    )
                );
            }

            if (length > 0)
            {
                _quotes.Add(_buffer.AsSpan(_start, length));
                if (_splitter.InnerLines > 0)
                {
                    RefuseStrayQuotes(row.Count);
                }

                _start += length;
                _line += 1 + _splitter.InnerLines;
                return true;
            }

            if (_isAll && _start < _end)
            {
                throw new InvalidDataException($"{_path}:{_line}: a quote is not closed; close it, or remove the one that opens it.");
            }

            Fill();
        }

        return false;
    }

    public void Dispose() => _text.Dispose();

    private void RefuseStrayQuotes(int width)
    {
        if (_splitter.EndsQuoteMidCell || _splitter.MultilineCells.Exists(cell => _quotes.EncloseRows(cell, width)))
        {
            int last = _line + _splitter.InnerLines;
            throw new InvalidDataException(
                $"{_path}:{_line}: the quotation marks in line {_line} and line {last} would join the rows between them into one cell; "
                    + "remove the marks, or export the table with quoted cells. If those lines are one cell, export it as Excel or Parquet."
            );
        }
    }

    /// <summary>Moves unread bytes to the front of the buffer and fills the rest.</summary>
    private void Fill()
    {
        _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
        (_start, _end) = (0, _end - _start);
        if (_buffer.Length - _end < _buffer.Length / 2)
        {
            Array.Resize(ref _buffer, 2 * _buffer.Length);
        }

        while (!_isAll && _buffer.Length - _end >= TextContent.LeastRoom)
        {
            int read = _text.Read(_buffer.AsSpan(_end));
            _end += read;
            _isAll = read == 0;
        }
    }
}
