namespace DemoFl.Tables;

/// <summary>Decodes DELTA_BINARY_PACKED: a first integer, then blocks of differences, bit-packed in miniblocks. Sums wrap around.</summary>
internal sealed class DeltaDecoder
{
    private readonly PageCursor _data;
    private readonly int _miniblocks,
        _miniblockSize,
        _count;
    private ArraySegment<byte> _widths,
        _packed;
    private long _value,
        _minDelta;
    private int _read,
        _index,
        _width;

    public DeltaDecoder(PageCursor data)
    {
        _data = data;
        int blockSize = checked((int)data.Varint());
        _miniblocks = checked((int)data.Varint());
        _count = checked((int)data.Varint());
        _value = PageCursor.ZigZag(data.Varint());
        _miniblockSize = blockSize / _miniblocks;
        _index = _miniblockSize;
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(_miniblockSize);
    }

    /// <summary>Returns a decoder for the integers at the cursor, and moves the cursor to the bytes that follow them.</summary>
    public static DeltaDecoder Take(PageCursor data)
    {
        var decoder = new DeltaDecoder(new PageCursor(data.Rest));
        var skipper = new DeltaDecoder(data);
        for (long skipped = 1; skipped < skipper._count; skipped += skipper._miniblockSize)
        {
            skipper.StartMiniblock();
        }

        return decoder;
    }

    public long Next()
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(_read, _count);
        if (_read++ == 0)
        {
            return _value;
        }

        if (_index == _miniblockSize)
        {
            StartMiniblock();
        }

        _value += _minDelta + PageCursor.Unpack(_packed, _index, _width);
        _index++;
        return _value;
    }

    private void StartMiniblock()
    {
        if (_widths.Count == 0)
        {
            _minDelta = PageCursor.ZigZag(_data.Varint());
            _widths = _data.Take(_miniblocks);
        }

        _index = 0;
        _width = _widths[0];
        _widths = _widths[1..];
        _packed = _data.TakePacked(_miniblockSize, _width);
    }
}
