using DemoFl.Sharing;

namespace DemoFl.Coordinator.Vectors;

/// <summary>
/// Memory for vectors, within a budget. What a round gives back serves the next one: to get large arrays from the system anew costs more than to fill them.
/// Thread-safe.
/// </summary>
/// <param name="totalBytes">Most that is out or waits here.</param>
internal sealed class VectorMemory(long totalBytes)
{
    public const long DefaultBytes = 1L << 30;

    private const long SpareBytes = 128L << 20;

    private readonly Lock _gate = new();
    private readonly Stack<byte[]> _spares = [];
    private long _taken;

    public long Total => totalBytes;

    /// <summary>Bytes that are out.</summary>
    public long Taken => Interlocked.Read(ref _taken);

    /// <summary>
    /// The most bytes of a round's vectors in memory. Unless the budget was raised above the default, large ones get only what keeps the
    /// server below twice a model plus 300 MB. An accumulator of 64-bit words takes both models, and the process itself 100 MB.
    /// </summary>
    public static long AllowanceOf(RoundOrder order, long budget) =>
        !LargeVectors.IsLarge(order.Length) || budget > DefaultBytes ? long.MaxValue
        : order is { IsInRing: true, RingBits: <= 32 } ? Math.Min(SpareBytes + ((long)order.Length * sizeof(float)), 2 * SpareBytes)
        : SpareBytes;

    /// <summary>An array of that length, whatever is in it; null when the budget does not hold it.</summary>
    public byte[]? TryTake(int length)
    {
        lock (_gate)
        {
            if (length > totalBytes - _taken)
            {
                return null;
            }

            _taken += length;
            if (_spares.TryPop(out byte[]? spare))
            {
                if (spare.Length == length)
                {
                    return spare;
                }

                // Vectors of a run are all of one length, so the others are of no use either.
                _spares.Clear();
            }
        }

        return GC.AllocateUninitializedArray<byte>(length);
    }

    /// <summary>Takes back what nobody reads or writes any more.</summary>
    public void Return(byte[] array)
    {
        lock (_gate)
        {
            _taken -= array.Length;
            _spares.Push(array);
        }
    }
}
