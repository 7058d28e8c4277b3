using System.Numerics;

namespace DemoFl.Learning;

/// <summary>Feature rows stored in blocks, so that a dataset grows without copying or over-allocation.</summary>
internal sealed class FeatureRows
{
    private const int BlockValues = 1 << 16;

    private readonly int _length,
        _shift;
    private readonly List<float[]> _blocks;

    /// <summary>Creates an empty store with this number of features per row.</summary>
    public FeatureRows(int length)
    {
        _length = length;
        _blocks = [];
        _shift = BitOperations.Log2((uint)Math.Max(1, BlockValues / length));
    }

    /// <summary>Wraps row-major features.</summary>
    public FeatureRows(int length, float[] features)
    {
        _length = length;
        _shift = 31;
        _blocks = [features];
    }

    public ReadOnlySpan<float> this[int row] => _blocks[row >> _shift].AsSpan(OffsetInBlock(row), _length);

    /// <summary>Appends a row and returns its storage. The index must equal the current row count.</summary>
    public Span<float> Add(int row)
    {
        if (row >> _shift == _blocks.Count)
        {
            _blocks.Add(new float[_length << _shift]);
        }

        return _blocks[^1].AsSpan(OffsetInBlock(row), _length);
    }

    private int OffsetInBlock(int row) => (row & ((1 << _shift) - 1)) * _length;
}
