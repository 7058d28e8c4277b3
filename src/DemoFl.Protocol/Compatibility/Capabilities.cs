namespace DemoFl.Protocol;

/// <summary>
/// The optional parts of the protocol that a node declares when it joins. Each member is read from and written to the boolean field of the
/// same name in <c>JoinRequest</c>, whose comment explains it. The numbers are neither sent nor stored.
/// </summary>
[Flags]
internal enum Capabilities : long
{
    None = 0,
    KeepAlive = 1L << 0,
    Subjects = 1L << 1,
    Hybrid = 1L << 2,
    HearsOfCopies = 1L << 3,
    HearsChanges = 1L << 4,
    RoundDetails = 1L << 5,
    SgdOnly = 1L << 6,
    Evaluates = 1L << 7,
    Datasets = 1L << 8,
    WantsSettings = 1L << 9,
    KeepsModel = 1L << 10,
    SignsEarly = 1L << 11,
    Checksums = 1L << 12,
    Locks = 1L << 13,
    HearsOfExposure = 1L << 14,
    SiteSets = 1L << 15,
    KnowsCode = 1L << 16,
    TakesCode = 1L << 17,
    AdaptiveTables = 1L << 18,
    CountsCategories = 1L << 19,
    SiteFunctions = 1L << 20,
    Derivations = 1L << 21,
    CodeTerms = 1L << 22,
    ChecksArguments = 1L << 23,
    Projects = 1L << 24,
    SettlesSites = 1L << 25,
    Runtimes = 1L << 27,
    Workspaces = 1L << 30,
}

/// <summary>Operations on a set of <see cref="Capabilities"/>.</summary>
internal static class CapabilitySets
{
    /// <summary>The capabilities by which a node counts as <see cref="NodeRelease.Current"/>.</summary>
    public const Capabilities CurrentRounds = Capabilities.RoundDetails | Capabilities.AdaptiveTables;

    /// <summary>Whether the set has every one of <paramref name="wanted"/>.</summary>
    public static bool Has(this Capabilities set, Capabilities wanted) => (set & wanted) == wanted;

    public static Capabilities With(this Capabilities set, Capabilities changed, bool isPresent) =>
        isPresent ? set | changed : set & ~changed;

    public static NodeRelease ToRelease(this Capabilities set)
    {
        if (!set.Has(Capabilities.RoundDetails))
        {
            return NodeRelease.Release2;
        }

        return set.Has(Capabilities.AdaptiveTables) ? NodeRelease.Current : NodeRelease.Release3;
    }

    /// <summary>Changes the capabilities from which <see cref="ToRelease"/> follows.</summary>
    public static Capabilities WithRelease(this Capabilities set, NodeRelease release) =>
        set.With(Capabilities.RoundDetails, release >= NodeRelease.Release3)
            .With(Capabilities.AdaptiveTables, release >= NodeRelease.Current);
}
