using System.Runtime.InteropServices;
using System.Security.Cryptography;
using DemoFl.Sharing.Tests.Oracles;

namespace DemoFl.Sharing.Tests.Processors;

/// <summary>Everything that has a path of its own for some processors, on the same input.</summary>
internal static class Kernels
{
    /// <summary>A hash of every byte that comes out.</summary>
    public static string Digest()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var ring in new[] { RingWidth.Bits16, RingWidth.Bits32, RingWidth.Bits64 })
        {
            for (var length = 0; length < 2_500; length = (length * 2) + 1)
                Round(hash, new Scenario(ring, parties: 2, length, seed: length));
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    private static void Round(IncrementalHash hash, Scenario scenario)
    {
        using var seed = new MaskSeed([.. Enumerable.Range(0, MaskSeed.Size).Select(i => (byte)i)]);
        var inputs = scenario.Encode();
        var (sum, lanes) = (inputs[0].Vector, inputs[0].Lanes);
        var model = scenario.Deltas[1].ToArray();
        hash.AppendData(sum.Bytes);
        Mask.Subtract(seed, sum, lanes);
        sum.Add(inputs[1].Vector);
        hash.AppendData(sum.Bytes);
        hash.AppendData(lanes.Bytes);
        Mask.Add(seed, sum, lanes);
        FixedPoint.Apply(sum, scenario.Encoding, 1, model);
        hash.AppendData(MemoryMarshal.AsBytes(model.AsSpan()));
    }
}
