using DemoFl.Sharing.Replicated;

namespace DemoFl.Trees;

/// <summary>Results of secure comparisons that all three leaders have learned.</summary>
/// <param name="words">The bits, 64 per word.</param>
internal readonly struct RevealedBits(ulong[] words)
{
    public bool this[int index] => (words[index / 64] >> (index % 64) & 1) == 1;

    /// <summary>Reveals for each number whether it is negative, and nothing else about it.</summary>
    /// <param name="leader">This leader.</param>
    /// <param name="numbers">The secret-shared numbers.</param>
    /// <param name="width">Their signed bit width.</param>
    public static async ValueTask<RevealedBits> OfSignsAsync(ReplicatedParty leader, SharedNumbers numbers, int width)
    {
        var signs = await Signs.OfAsync(leader, (numbers, width));
        return new RevealedBits(await leader.OpenAsync(signs[0]));
    }
}
