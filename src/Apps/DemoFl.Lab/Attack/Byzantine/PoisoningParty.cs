using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Lab.Attack.Byzantine;

/// <summary>A party that trains as requested and may then poison its update.</summary>
/// <param name="name">The party's name, which seeds its shuffles.</param>
/// <param name="own">Its examples.</param>
/// <param name="attack">The attack to apply.</param>
/// <param name="copied">The party whose update a copying attack repeats.</param>
internal sealed class PoisoningParty(string name, LocalParty own, PoisoningAttack attack, PoisoningParty? copied)
{
    private const double Strength = 10;

    /// <summary>An empty pool of spare cores, so that each party trains on one thread.</summary>
    private static readonly SemaphoreSlim Processors = new(0);

    private float[]? _first;

    /// <summary>Overwrites W_t with the parameters that the party claims to have trained.</summary>
    public TrainingResult Train(Span<float> parameters, RoundSpec round, CancellationToken cancellation)
    {
        if (attack == PoisoningAttack.Repeated)
        {
            return copied!.Train(parameters, round, cancellation);
        }

        float[] before = parameters.ToArray();
        var result = own.Answer(parameters, round, name, Processors, cancellation);
        if (attack == PoisoningAttack.None)
        {
            return result;
        }

        float[] update = new float[before.Length];
        for (int i = 0; i < update.Length; i++)
        {
            update[i] = parameters[i] - before[i];
        }

        _first ??= update;
        float[] sent = attack switch
        {
            PoisoningAttack.Late => _first,
            PoisoningAttack.FlippedSigns => Array.ConvertAll(update, x => (float)(-Strength * x)),
            PoisoningAttack.OneVector => Noise(1, update),
            _ => Noise(PartySeed.Of(round, name), update),
        };
        for (int i = 0; i < sent.Length; i++)
        {
            parameters[i] = before[i] + sent[i];
        }

        return result;
    }

    /// <summary>Isotropic Gaussian noise whose norm is about <c>Strength</c> times the update's.</summary>
    private static float[] Noise(ulong seed, float[] update)
    {
        var random = new Random(unchecked((int)seed));
        double deviation = Strength * Math.Sqrt(update.Sum(x => (double)x * x) / update.Length);
        float[] noise = new float[update.Length];
        for (int i = 0; i < noise.Length; i++)
        {
            // The Box-Muller transform.
            double radius = Math.Sqrt(-2 * Math.Log(1 - random.NextDouble()));
            double angle = 2 * Math.PI * random.NextDouble();
            noise[i] = (float)(deviation * radius * Math.Cos(angle));
        }

        return noise;
    }
}
