namespace DemoFl.Protocol;

/// <summary>
/// The abilities and wishes that a node declares when it joins. Each member is read from and written to the boolean field of the same name
/// in <c>JoinRequest</c>, whose comment explains it. The numbers are neither sent nor stored.
/// </summary>
[Flags]
internal enum Capabilities
{
    None = 0,
    SgdOnly = 1 << 0,
    Datasets = 1 << 1,
    WantsSettings = 1 << 2,
    KeepsModel = 1 << 3,
    TakesCode = 1 << 4,
}

/// <summary>Operations on a set of <see cref="Capabilities"/>.</summary>
internal static class CapabilitySets
{
    /// <summary>Whether the set has every one of <paramref name="wanted"/>.</summary>
    public static bool Has(this Capabilities set, Capabilities wanted) => (set & wanted) == wanted;

    public static Capabilities With(this Capabilities set, Capabilities changed, bool isPresent) =>
        isPresent ? set | changed : set & ~changed;
}
