using DemoFl.Sharing.Replicated;

namespace DemoFl.Trees;

/// <summary>
/// Computes and reveals leaf weights -G / (H + lambda), with resolution 2^-14 and magnitude at most 8. It uses long division on secret
/// shares with two base-512 digits: the remainder is compared with every multiple of the divisor, which reveals only the digit.
/// </summary>
/// <param name="party">This leader.</param>
/// <param name="units">Fixed-point scales of the sums.</param>
/// <param name="settings">Hyperparameters.</param>
internal sealed class JointLeaves(ReplicatedParty party, JointUnits units, TreeSettings settings)
{
    private const int Base = 512;
    private const int Multiples = Base - 1;
    private const int Fraction = 14;
    private const long Middle = Base * Base / 2;

    /// <param name="gradients">Gradient sum per leaf.</param>
    /// <param name="hessians">Hessian sum per leaf.</param>
    public async Task<double[]> ValuesAsync(SharedNumbers gradients, SharedNumbers hessians)
    {
        // left / step is the fixed-point quotient, offset to be non-negative, plus 1/2 for rounding.
        long lambda = units.OfHessian(settings.Lambda);
        var weight = party.Plus(hessians, lambda);
        int width = Signs.WidthFor(((Int128)units.MostHessians + lambda) * 4 * Middle);
        var left = (gradients << (1 + Fraction + units.HessianBits - units.GradientBits)) + (weight * ((2 * Middle) + 1));
        var step = weight << 1;
        long[] quotients = new long[gradients.Count];
        foreach (long digit in new long[] { Base, 1 })
        {
            var multiples = step * digit;
            int[] leafOf = [.. Enumerable.Range(0, gradients.Count * Multiples).Select(i => i / Multiples)];
            var taken = multiples.At(leafOf);
            for (int i = 0; i < leafOf.Length; i++)
            {
                long times = (i % Multiples) + 1;
                taken.Own[i] *= times;
                taken.Next[i] *= times;
            }

            var isBelow = await RevealedBits.OfSignsAsync(party, left.At(leafOf) - taken, width);
            long[] found = new long[gradients.Count];
            for (int i = 0; i < leafOf.Length; i++)
            {
                found[leafOf[i]] += isBelow[i] ? 0 : 1;
            }

            for (int i = 0; i < found.Length; i++)
            {
                quotients[i] += found[i] * digit;
                left.Own[i] -= multiples.Own[i] * found[i];
                left.Next[i] -= multiples.Next[i] * found[i];
            }
        }

        return [.. quotients.Select(q => -(q - Middle) / (double)(1 << Fraction))];
    }
}
