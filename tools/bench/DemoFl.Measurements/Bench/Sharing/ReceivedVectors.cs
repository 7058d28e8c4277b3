using System.Numerics;
using System.Runtime.InteropServices;
using DemoFl.Sharing;

namespace DemoFl.Measurements.Bench.Sharing;

/// <summary>Masked vectors as a coordinator keeps them, more than fit the processor's caches, to be added up as often as wanted.</summary>
internal sealed class ReceivedVectors
{
    private const int PieceBytes = 64 * 1024;
    private const int Kept = 32;

    private readonly byte[][] _vectors = [.. Enumerable.Range(0, Kept).Select(Noise)];
    private readonly RingVector _sum = new(RingWidth.Bits32, PartyUpdate.Length);
    private readonly byte[] _plainSum = new byte[PartyUpdate.Length * sizeof(uint)];

    /// <summary>Adds piece after piece to a vector of the ring.</summary>
    public void Add(int count)
    {
        for (var i = 0; i < count; i++)
        {
            var vector = _vectors[i % Kept];
            for (var at = 0; at < vector.Length; at += PieceBytes)
                _sum.AddAt(at, vector.AsSpan(at, Math.Min(PieceBytes, vector.Length - at)));
        }
    }

    /// <summary>Adds the same bytes by the plainest loop over vector registers.</summary>
    public void AddPlainly(int count)
    {
        for (var i = 0; i < count; i++)
            AddPlainly(_plainSum, _vectors[i % Kept]);
    }

    /// <summary>Whether both ways came to the same sum.</summary>
    public bool Agree() => _sum.Bytes.SequenceEqual(_plainSum);

    // A million words fill whole registers of any width.
    private static void AddPlainly(byte[] sum, byte[] vector)
    {
        var words = Registers(sum);
        var others = Registers(vector);
        for (var i = 0; i < words.Length; i++)
            words[i] += others[i];
    }

    private static Span<Vector<uint>> Registers(byte[] bytes) => MemoryMarshal.Cast<byte, Vector<uint>>(bytes.AsSpan());

    private static byte[] Noise(int seed)
    {
        var bytes = new byte[PartyUpdate.Length * sizeof(uint)];
        new Random(seed).NextBytes(bytes);
        return bytes;
    }
}
