namespace DemoFl.Analytics;

/// <summary>The part of a <see cref="PersonSignal"/> that is stored and sent to the parties.</summary>
internal enum PersonFindings
{
    None = 0,

    /// <summary>Some site's table has several rows for a person.</summary>
    Repeats = 1,
}

/// <summary>Tells the coordinator whether the sites' tables repeat persons. It travels in the upper half of a count.</summary>
internal static class PersonSignal
{
    private const int CountBits = 32;
    private const int SiteBits = 16;

    /// <summary>With fewer sites than this, the upper half of their count is free to count those without values.</summary>
    private const int EmptySite = 1 << (SiteBits / 2);

    /// <summary>A site's count with its signal. The signal depends on the whole table, so no question can aim it at a person.</summary>
    public static long AddTo(long count, OwnerTable table) => Pack(count, table.Persons is null ? 0 : 1L << SiteBits);

    /// <summary>Takes the signals out of the sum of the sites' counts.</summary>
    public static PersonFindings TakeFrom(ref long sum)
    {
        (sum, long signals) = Unpack(sum);
        return signals >> SiteBits > 0 ? PersonFindings.Repeats : PersonFindings.None;
    }

    /// <summary>Adds to a signal that its site has no values, if the number of sites leaves room for that.</summary>
    public static long MarkEmpty(long signal, int sites) => sites < EmptySite ? Pack(signal, EmptySite) : signal;

    /// <summary>Takes those marks out of a sum, before <see cref="TakeFrom"/>, and returns their number.</summary>
    public static long TakeEmptySites(ref long sum, int sites)
    {
        long count = sites < EmptySite ? Unpack(sum).Upper / EmptySite % EmptySite : 0;
        sum -= Pack(0, count * EmptySite);
        return count;
    }

    /// <summary>Puts two counts into a word. The upper one is subtracted, so a sum that is not unpacked passes no minimum.</summary>
    public static long Pack(long lower, long upper) => lower - (upper << CountBits);

    /// <summary>The two sums in a sum of such words. Noise may have made the lower one negative.</summary>
    public static (long Lower, long Upper) Unpack(long sum)
    {
        long lower = unchecked((int)sum);
        return (lower, (lower - sum) >> CountBits);
    }
}
