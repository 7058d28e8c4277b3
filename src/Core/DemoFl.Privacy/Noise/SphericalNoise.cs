using System.Runtime.InteropServices;

namespace DemoFl.Privacy;

/// <summary>
/// Isotropic noise with density proportional to exp(-|x| / <paramref name="Scale"/>) (Chaudhuri, Monteleoni, Sarwate 2011). For a vector
/// with L2 sensitivity s, it gives differential privacy with epsilon = s / Scale.
/// </summary>
/// <remarks>
/// Sampling uses doubles, whose low bits can leak the true value (Mironov 2012). Never release the result directly: round it to a much
/// coarser public grid first.
/// </remarks>
/// <param name="Scale">Above 0.</param>
internal readonly record struct SphericalNoise(double Scale)
{
    /// <summary>Adds a draw to a vector.</summary>
    /// <param name="vector">The vector to perturb in place.</param>
    /// <param name="fill">
    /// Fills a buffer with random bytes, such as <see cref="System.Security.Cryptography.RandomNumberGenerator.Fill"/>.
    /// </param>
    public void AddTo(Span<double> vector, Action<Span<byte>> fill)
    {
        double[] direction = new double[vector.Length];
        double length = 0,
            radius = 0;
        ulong[] random = new ulong[3 * vector.Length];
        fill(MemoryMarshal.AsBytes(random.AsSpan()));
        for (int i = 0; i < direction.Length; i++)
        {
            // Gaussian coordinates give a uniform direction (Box, Muller 1958). The radius is Gamma(d), a sum of d exponentials.
            double amplitude = Math.Sqrt(-2 * Math.Log(Uniform(random[3 * i])));
            double angle = 2 * Math.PI * Uniform(random[(3 * i) + 1]);
            direction[i] = amplitude * Math.Cos(angle);
            length += direction[i] * direction[i];
            radius -= Math.Log(Uniform(random[(3 * i) + 2]));
        }

        double factor = Scale * radius / Math.Sqrt(length);
        for (int i = 0; i < vector.Length; i++)
        {
            vector[i] += factor * direction[i];
        }
    }

    /// <summary>Maps random bits to a uniform value in (0, 1].</summary>
    private static double Uniform(ulong random)
    {
        const double Step = 1.0 / (1UL << 53);
        return ((random >> 11) + 1) * Step;
    }
}
