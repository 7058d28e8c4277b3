using System.Runtime.CompilerServices;

namespace DemoFl.Privacy;

/// <summary>A bijective 64-bit mixing function (the SplitMix64 finaliser).</summary>
internal static class Mixing
{
    /// <summary>Mixes a value. Distinct inputs give distinct outputs.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Of(ulong number)
    {
        number += 0x9E3779B97F4A7C15;
        number = (number ^ (number >> 30)) * 0xBF58476D1CE4E5B9;
        number = (number ^ (number >> 27)) * 0x94D049BB133111EB;
        return number ^ (number >> 31);
    }
}
