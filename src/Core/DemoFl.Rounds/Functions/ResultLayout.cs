namespace DemoFl.Rounds.Functions;

/// <summary>
/// The names, types, shapes and labels of a call's result, and their places in the round's vector. The layout comes from the analyst and
/// is public, so nothing in it depends on a site's rows. Immutable.
/// </summary>
internal abstract class ResultLayout
{
    /// <summary>The most numbers that one site gives in one call.</summary>
    public const int MaxNumbers = 1 << 24;

    /// <summary>The most arrays or columns.</summary>
    public const int MaxNames = 256;

    /// <summary>The longest vector of any call, in 64-bit words.</summary>
    public const int MaxWords = (2 * MaxNumbers) + MaxNames;

    /// <summary>Whether each site's own result is revealed. Otherwise only their sum is.</summary>
    public abstract bool IsReleased { get; }

    /// <summary>The amount that a call takes of a site's <c>max-numbers</c>.</summary>
    public abstract long Numbers { get; }

    /// <summary>The words of one site's result.</summary>
    public abstract int Words { get; }

    /// <summary>Its first names, shapes and labels, for a message.</summary>
    public abstract string Description { get; }

    /// <summary>The layout of an example result: a map of arrays, or a released table.</summary>
    /// <param name="example">The result on sample rows, or the one that a call states.</param>
    /// <param name="maxRows">The most rows of a released table.</param>
    /// <exception cref="InvalidDataException">No site function can return this; the message is for the analyst.</exception>
    public static ResultLayout Of(CallValue? example, int maxRows) =>
        example is TableValue table ? ReleasedLayout.Of(table, maxRows) : SummedLayout.Of(example);

    /// <summary>The inverse of <see cref="ToValue"/>.</summary>
    /// <exception cref="InvalidDataException">The value is malformed, or exceeds a limit.</exception>
    public static ResultLayout Parse(CallValue? value)
    {
        var map = CallValue.As<MapValue>(value);
        if (map[KeptLayout.Key] is { } columns)
        {
            return new KeptLayout(columns);
        }

        return map[ReleasedLayout.RowsKey] is null ? SummedLayout.FromValue(map) : ReleasedLayout.FromValue(map);
    }

    public abstract MapValue ToValue();

    /// <summary>The length of the round's vector. Released results have a place for each site.</summary>
    public long LengthFor(int sites) => IsReleased ? (long)Words * sites : Words;

    /// <summary>Returns if <see cref="Write"/> can take a site's result.</summary>
    /// <exception cref="CallFaultException">It cannot, so the site must upload nothing.</exception>
    public abstract void Check(CallValue? result, int sites);

    /// <summary>Encodes a result that has passed <see cref="Check"/> with the same number of sites.</summary>
    /// <param name="result">The site's result.</param>
    /// <param name="sites">The number of the round's participants.</param>
    /// <param name="place">This site's index among them.</param>
    /// <param name="vector">Zeros, of the length that <see cref="LengthFor"/> gives.</param>
    public abstract void Write(CallValue result, int sites, int place, Span<long> vector);

    /// <summary>Decodes the round's sum.</summary>
    /// <param name="sum">The sum of all sites' vectors.</param>
    /// <param name="sites">The participants' names, in the order of their places.</param>
    /// <exception cref="InvalidDataException">A site has sent something that <see cref="Write"/> does not make.</exception>
    public abstract CallTotal Read(ReadOnlySpan<long> sum, IReadOnlyList<string> sites);

    /// <summary>
    /// A fault that lists the names or labels which a result lacks or adds. They may be a site's values, so they are not in the detail's
    /// last line, which a node logs.
    /// </summary>
    protected static CallFaultException Mismatch(string summary, IEnumerable<string?> expected, IEnumerable<string?> found)
    {
        string?[] wanted = [.. expected];
        string?[] present = [.. found];
        string lines = LineOf("Missing", [.. wanted.Except(present)]) + LineOf("Extra", [.. present.Except(wanted)]);
        return new CallFaultException(CallFault.Layout, lines + summary);

        static string LineOf(string heading, string?[] labels)
        {
            const int Shown = 10;
            string first = string.Join(", ", labels.Take(Shown).Select(label => label is null ? "a missing value" : $"'{label}'"));
            string more = labels.Length > Shown ? $" and {labels.Length - Shown} more" : "";
            return labels is [] ? "" : $"{heading}: {first}{more}\n";
        }
    }

    /// <summary>Lists the first few.</summary>
    protected static string Abridged(IEnumerable<string?> items, string separator = ", ")
    {
        const int Shown = 6;
        string?[] first = [.. items.Take(Shown + 1)];
        return string.Join(separator, first.Length > Shown ? [.. first[..Shown], "..."] : first);
    }

    protected static void RequireLimits(int names, double numbers)
    {
        if (names is 0 or > MaxNames || numbers is 0 or > MaxNumbers)
        {
            throw new InvalidDataException(
                $"The result has {numbers:0} numbers under {names} names. One call returns from 1 to {MaxNumbers} numbers, under at most "
                    + $"{MaxNames} names."
            );
        }
    }
}

/// <summary>The decoded result of a call.</summary>
/// <param name="Value">The totals as a map of arrays, or the sites' tables as one table.</param>
/// <param name="Imprecise">The names of the arrays in which a total may have lost more than 1e-9 of its value to rounding.</param>
internal sealed record CallTotal(CallValue Value, IReadOnlyList<string> Imprecise);
