namespace DemoFl.Tables;

/// <summary>Decodes Parquet's RLE/bit-packing hybrid, used for definition levels, dictionary indices and booleans.</summary>
internal sealed class HybridDecoder(PageCursor data, int bitWidth)
{
    private ArraySegment<byte> _packed;
    private long _index,
        _count;
    private int? _repeated;

    public int Next()
    {
        if (bitWidth == 0)
        {
            return 0;
        }

        while (_index == _count)
        {
            long header = data.Varint();
            bool isPacked = (header & 1) == 1;
            _index = 0;
            _count = checked((header >>> 1) * (isPacked ? 8 : 1));
            _packed = isPacked ? data.TakePacked(_count, bitWidth) : data.Take((bitWidth + 7) / 8);
            _repeated = isPacked ? null : (int)PageCursor.Unpack(_packed, 0, bitWidth);
        }

        _index++;
        return _repeated ?? (int)PageCursor.Unpack(_packed, _index - 1, bitWidth);
    }
}
