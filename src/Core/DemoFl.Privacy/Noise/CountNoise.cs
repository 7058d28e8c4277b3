using System.Buffers.Binary;

namespace DemoFl.Privacy;

/// <summary>
/// Deterministic ("sticky") noise that repeated queries cannot average out: the same rows in the same cell and column always get the same
/// noise. Any change to a column redraws the noise of all its cells, which hides the ones that changed. Thread-safe.
/// </summary>
/// <param name="key">The owner's secret 32-byte key.</param>
internal sealed class CountNoise(byte[] key)
{
    /// <summary>The noise of one count.</summary>
    /// <param name="column">A digest of the column's contents.</param>
    /// <param name="cell">Identifies the cell.</param>
    /// <param name="rows">A digest of the rows that were counted.</param>
    public long Of(ulong column, ulong cell, ulong rows)
    {
        Span<byte> context = stackalloc byte[3 * sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(context, column);
        BinaryPrimitives.WriteUInt64LittleEndian(context[8..], cell);
        BinaryPrimitives.WriteUInt64LittleEndian(context[16..], rows);
        return SmallestCount.Noise.Draw(new RandomDraws(new KeyedBytes(key, context).Fill));
    }
}
