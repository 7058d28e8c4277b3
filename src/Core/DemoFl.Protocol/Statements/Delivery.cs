using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>
/// The properties of an aggregation mode (<see cref="Protocol.Layout"/>): the receiver of a party's vector, and whether it is masked
/// (DESIGN section 6). One instance per mode; all differences between modes are defined here.
/// </summary>
internal sealed class Delivery
{
    private static readonly ImmutableArray<Delivery> All =
    [
        new(Layout.Masked, "masked", hasLeaders: true, toLeaders: false),
        new(Layout.Rotating, "rotating", hasLeaders: true, toLeaders: true),
        new(Layout.Plain, "plain", hasLeaders: false, toLeaders: false),
    ];

    private Delivery(Layout layout, string name, bool hasLeaders, bool toLeaders)
    {
        Layout = layout;
        Name = name;
        HasLeaders = hasLeaders;
        ToLeaders = toLeaders;
    }

    /// <summary>The aggregation modes by their names in job files and policies.</summary>
    public static SortedDictionary<string, Layout> Names => new(All.ToDictionary(d => d.Name, d => d.Layout), StringComparer.Ordinal);

    /// <summary>Its name on the wire.</summary>
    public Layout Layout { get; }

    /// <summary>Its name in job files, policies and output.</summary>
    public string Name { get; }

    /// <summary>Whether updates are masked and leaders unmask their sum. Otherwise the server sees every update.</summary>
    public bool HasLeaders { get; }

    /// <summary>A party's vector goes to one of the leaders, which adds it to its sum, and not to the coordinator.</summary>
    public bool ToLeaders { get; }

    /// <summary>The instance for an aggregation mode.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The mode is unknown.</exception>
    public static Delivery Of(Layout layout) =>
        All.FirstOrDefault(d => d.Layout == layout)
        ?? throw new ArgumentOutOfRangeException(nameof(layout), layout, "There is no such layout.");

    /// <summary>The effective N_l: the requested count, or 0 in a mode without leaders.</summary>
    public int Leaders(int wanted) => HasLeaders ? wanted : 0;

    /// <summary>The slot that gets the vector of the party with this nonce; null where the coordinator does.</summary>
    public Slot? KeeperOf(Nonce nonce, LeaderSet leaders) => ToLeaders ? VectorKeeper.Of(nonce, leaders.Seats.Length) : null;

    /// <summary>Bytes per vector element: a ring word, or an unmasked float32.</summary>
    public int ValueBytes(int ringBits) => HasLeaders ? ringBits / 8 : sizeof(float);
}
