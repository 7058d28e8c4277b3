using DemoFl.Protocol;
using DemoFl.Sharing;

namespace DemoFl.Learning;

/// <summary>The source of the dither in exact averaging. Only a node's owner chooses it, because a known dither protects nothing.</summary>
internal enum DitherSource
{
    /// <summary>The operating system.</summary>
    Secret,

    /// <summary>The job's seed, for a local run, whose user has every party's data.</summary>
    Seeded,

    /// <summary>No dither, for tests that compare every bit with an oracle.</summary>
    None,
}

/// <summary>The dither of one party's updates.</summary>
/// <param name="Source">The source.</param>
/// <param name="Party">The party's name, which a seed depends on.</param>
internal readonly record struct UpdateDither(DitherSource Source, string Party)
{
    /// <summary>The random bytes for a round; null for no dither.</summary>
    public SecureRounding? Open(RoundSpec spec) =>
        Source switch
        {
            DitherSource.Seeded => new SecureRounding(BitConverter.GetBytes(PartySeed.Of(spec, Party))),
            DitherSource.None => null,
            _ => new SecureRounding(),
        };
}
