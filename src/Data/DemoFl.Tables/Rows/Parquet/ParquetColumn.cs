using System.Buffers;
using Parquet;
using Parquet.Meta;
using Encoding = Parquet.Meta.Encoding;

namespace DemoFl.Tables;

/// <summary>Reads a flat column page by page.</summary>
/// <param name="file">Shared with the other columns.</param>
/// <param name="field">The column's schema.</param>
/// <param name="convert">Adds a value, given in its plain encoding, to a row.</param>
internal sealed class ParquetColumn(BinaryReader file, SchemaElement field, Action<Row, ReadOnlySpan<byte>> convert)
{
    private const int OrdinaryPageBytes = 16 << 20;

    private readonly List<ArraySegment<byte>> _dictionary = [];
    private byte[] _page = [],
        _dictionaryPage = [];
    private CompressionCodec _codec;
    private long _position,
        _end,
        _chunkBytes;
    private int _cellsLeft;
    private HybridDecoder? _levels;
    private Encoding _encoding;
    private PageCursor _data = new(ArraySegment<byte>.Empty);
    private Func<ArraySegment<byte>>? _nextValue;

    /// <summary>The dictionary of the current chunk; empty unless it is text, for which alone Arrow keeps the declared order.</summary>
    public string[] Dictionary => IsText ? [.. _dictionary.Select(value => CellText.Of(value))] : [];

    private bool IsText => @field.Type == Parquet.Meta.Type.BYTE_ARRAY;

    /// <summary>Moves to the column's chunk in the next row group.</summary>
    public void Start(ColumnMetaData chunk)
    {
        // Writers mark a missing dictionary with an offset of zero.
        _position = chunk.DictionaryPageOffset is > 0 and long first ? Math.Min(first, chunk.DataPageOffset) : chunk.DataPageOffset;
        _end = _position + chunk.TotalCompressedSize;
        _codec = chunk.Codec;
        _cellsLeft = 0;
        _chunkBytes = chunk.TotalUncompressedSize;
        _dictionary.Clear();
    }

    public void AddNext(Row row)
    {
        while (_cellsLeft == 0)
        {
            ReadPage();
        }

        _cellsLeft--;
        if (_levels?.Next() == 0)
        {
            row.Add(ReadOnlySpan<byte>.Empty);
            return;
        }

        // Opened at the first value, since a page of nulls may lack even the encoding's header.
        _nextValue ??= ValueDecoders.Open(_encoding, field, _data, _dictionary);
        convert(row, _nextValue());
    }

    private void ReadPage()
    {
        file.BaseStream.Position = _position < _end ? _position : throw new ParquetException($"column '{field.Name}' ends early");
        var page = PageInfo.Read(file);
        _position = file.BaseStream.Position + page.StoredBytes;
        if (page.Type == PageType.DICTIONARY_PAGE)
        {
            var next = ValueDecoders.Open(Encoding.PLAIN, field, Load(page, ref _dictionaryPage), _dictionary);
            _dictionary.Clear();
            while (_dictionary.Count < page.Cells)
            {
                _dictionary.Add(next());
            }
        }
        else if (page.Type is PageType.DATA_PAGE or PageType.DATA_PAGE_V2)
        {
            _data = Load(page, ref _page);
            _encoding = page.Encoding;
            _cellsLeft = page.Cells;
            _nextValue = null;
            _levels = DefinitionLevels(page);
        }
    }

    /// <summary>Consumes the levels at the start of a data page: 0 for a null, 1 for a value. Null for a required column.</summary>
    private HybridDecoder? DefinitionLevels(PageInfo page)
    {
        _data.Take(page.RepetitionBytes);
        var levels = _data.Take(page.DefinitionBytes);
        if (field.RepetitionType != FieldRepetitionType.OPTIONAL)
        {
            return null;
        }

        if (page.LevelEncoding != Encoding.RLE)
        {
            throw new ParquetException($"the encoding {page.LevelEncoding} is not supported");
        }

        return new HybridDecoder(new PageCursor(page.Type == PageType.DATA_PAGE ? _data.TakePrefixed() : levels), bitWidth: 1);
    }

    private PageCursor Load(PageInfo page, ref byte[] buffer)
    {
        // A writer may understate the chunk's size, so a page of an ordinary size or compression ratio is accepted anyway.
        if (page.Bytes > Math.Max(_chunkBytes, OrdinaryPageBytes) && page.Bytes / TableLimits.MaxRatio > page.StoredBytes)
        {
            throw new ParquetException("a page is larger than its column chunk");
        }

        if (page.Checksum is { } expected && PageChecksum.Peek(file.BaseStream, page.StoredBytes) != expected)
        {
            throw new ParquetException($"a page of column '{field.Name}' does not match its checksum");
        }

        if (buffer.Length < page.Bytes)
        {
            // The slack saves reallocating for pages of nearly equal size.
            buffer = new byte[page.Bytes + (page.Bytes / 16)];
        }

        // Version 2 pages store their levels uncompressed.
        int plain = page.IsCompressed && _codec != CompressionCodec.UNCOMPRESSED ? page.RepetitionBytes + page.DefinitionBytes : page.Bytes;
        file.BaseStream.ReadExactly(buffer, 0, plain);
        if (plain < page.Bytes)
        {
            byte[] rented = ArrayPool<byte>.Shared.Rent(page.StoredBytes);
            var stored = new ArraySegment<byte>(rented, 0, page.StoredBytes - plain);
            file.BaseStream.ReadExactly(stored);
            PageCodecs.Decompress(_codec, stored, buffer.AsSpan(plain..page.Bytes));
            ArrayPool<byte>.Shared.Return(rented);
        }

        return new PageCursor(new ArraySegment<byte>(buffer, 0, page.Bytes));
    }
}
