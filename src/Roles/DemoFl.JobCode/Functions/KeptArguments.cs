using DemoFl.Rounds.Functions;

namespace DemoFl.JobCode;

/// <summary>The arguments of one call as a node keeps them for its owner.</summary>
/// <param name="Values">All of them, or as many whole ones as fit into <see cref="MaxBytes"/>.</param>
/// <param name="Bytes">The size of all of them in the <see cref="ValueFormat"/>.</param>
/// <param name="Omitted">The number of arguments that did not fit.</param>
internal sealed record KeptArguments(MapValue Values, long Bytes, int Omitted)
{
    /// <summary>Bounds the disk space that one call takes for good.</summary>
    public const int MaxBytes = 64 << 10;

    private static readonly long EmptyBytes = SizeOf(new MapValue());

    /// <summary>The smallest arguments are kept first, so that a large array does not push out the text beside it.</summary>
    public static KeptArguments Of(MapValue arguments)
    {
        var sizes = arguments.Items.Keys.ToDictionary(name => name, name => SizeOf(new MapValue { [name] = arguments[name] }) - EmptyBytes);
        long bytes = EmptyBytes;
        HashSet<string> fitting = [];
        foreach (var (name, size) in sizes.OrderBy(argument => argument.Value))
        {
            bytes += size;
            if (bytes <= MaxBytes)
            {
                fitting.Add(name);
            }
        }

        var kept = new MapValue();
        foreach (string name in arguments.Items.Keys.Where(fitting.Contains))
        {
            kept.Items[name] = arguments[name];
        }

        return new KeptArguments(kept, bytes, sizes.Count - fitting.Count);
    }

    private static long SizeOf(MapValue arguments) => ValueFormat.ToBytes([arguments]).Length;
}
