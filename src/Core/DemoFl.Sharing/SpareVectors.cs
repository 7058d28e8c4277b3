using System.Collections.Concurrent;

namespace DemoFl.Sharing;

/// <summary>
/// The large arrays of a round, kept for the next one: to get them from the system anew, and cleared, costs more than to fill them. Holds what one round
/// returned, three times d values. Thread-safe.
/// </summary>
internal sealed class SpareVectors
{
    private readonly ConcurrentQueue<float[]> _parameters = new();
    private readonly ConcurrentQueue<RingVector> _words = new();

    /// <summary>d values, whatever they are.</summary>
    public float[] TakeParameters(int length)
    {
        while (_parameters.TryDequeue(out float[]? spare))
        {
            if (spare.Length == length)
            {
                return spare;
            }
        }

        LargeVectors.Reclaim(length);
        return GC.AllocateUninitializedArray<float>(length);
    }

    /// <summary>d words, all zero.</summary>
    public RingVector TakeWords(RingWidth ring, int length)
    {
        while (_words.TryDequeue(out var spare))
        {
            if (spare.Ring == ring && spare.Length == length)
            {
                return spare;
            }
        }

        return new RingVector(ring, length);
    }

    /// <summary>Takes back what nobody reads or writes any more.</summary>
    public void Return(float[] parameters) => _parameters.Enqueue(parameters);

    /// <summary>Clears what nobody reads or writes any more, and takes it back.</summary>
    public void Return(RingVector words)
    {
        words.Clear();
        Array.ForEach(words.Overlaid, Return);
        if (words.Overlaid.Length == 0)
        {
            _words.Enqueue(words);
        }
    }
}
