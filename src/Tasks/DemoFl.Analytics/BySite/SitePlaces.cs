using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics.BySite;

/// <summary>
/// The vectors in which each site has its own place and writes zeros elsewhere, so that the sum holds every site's words unchanged.
/// </summary>
/// <param name="Sites">The number of parties. Places are in the order of the round's participants.</param>
internal readonly record struct SitePlaces(int Sites)
{
    /// <summary>Enough for the longest name of a node.</summary>
    private const int NameWords = 8;

    /// <summary>The estimate, its standard error and the ends of its interval, each as the bits of a double.</summary>
    private const int FigureWords = 4;

    public int ConsentLength => Sites * (1 + NameWords);

    public long LengthOf(IEnumerable<SiteSheet> sheets) => sheets.SelectMany(sheet => sheet.AllGroups).Sum(LengthOf);

    /// <summary>A group has a first word that is zero unless it is withheld, and then the places.</summary>
    public long LengthOf(FigureGroup group) => 1 + ((long)Sites * FigureWords * group.Pooled.Length);

    public long[] WriteConsent(int place, SiteReply reply)
    {
        long[] words = new long[ConsentLength];
        var own = words.AsSpan(place * (1 + NameWords), 1 + NameWords);
        own[0] = (long)reply.Consent;
        Encoding.UTF8.GetBytes(reply.Name, MemoryMarshal.AsBytes(own[1..]));
        return words;
    }

    public static SiteReply[] ReadConsents(long[] sum) => [.. sum.Chunk(1 + NameWords).Select(ReplyIn)];

    /// <summary>A site's words for a group. Zeros for withheld figures would leave them to be found by subtraction.</summary>
    public long[] Write(int place, FigureGroup group, OwnGroup own)
    {
        if (own.Objection is not null)
        {
            return Filler(LengthOf(group));
        }

        ArgumentOutOfRangeException.ThrowIfNotEqual(own.Figures.Length, group.Pooled.Length);
        long[] words = new long[LengthOf(group)];
        long[] bits = [.. own.Figures.SelectMany(ValuesOf).Select(BitsOf)];
        bits.CopyTo(words, 1 + (place * bits.Length));
        return words;
    }

    /// <summary>One site's figures in the sum of a group that is not withheld.</summary>
    public static Measure[] Read(int place, FigureGroup group, long[] sum)
    {
        var values = sum.Skip(1 + (place * FigureWords * group.Pooled.Length)).Select(BitConverter.Int64BitsToDouble).Chunk(FigureWords);
        return [.. group.Pooled.Zip(values, FigureOf)];
    }

    /// <summary>Uniform words, which make the sum uniform too. It does not show which sites have withheld, or how many.</summary>
    public static long[] Filler(long length)
    {
        long[] words = new long[length];
        RandomNumberGenerator.Fill(MemoryMarshal.AsBytes(words.AsSpan()));
        return words;
    }

    /// <summary>A figure's <see cref="FigureWords"/> values, in the order of its words.</summary>
    private static double[] ValuesOf(Measure figure) => [figure.Value, figure.Error, figure.Low, figure.High];

    /// <summary>The inverse of <see cref="ValuesOf"/>, with the pooled figure's name.</summary>
    private static Measure FigureOf(Measure pooled, double[] values) =>
        new(pooled.Name, values[0], values[1]) { Low = values[2], High = values[3] };

    private static long BitsOf(double value) => BitConverter.DoubleToInt64Bits(double.IsFinite(value) ? value : double.NaN);

    private static SiteReply ReplyIn(long[] place)
    {
        string name = Encoding.UTF8.GetString(MemoryMarshal.AsBytes(place.AsSpan(1))).TrimEnd('\0');
        var consent = (SiteConsent)unchecked((int)place[0]);
        return new SiteReply(TextTable.Printable(name), Enum.IsDefined(consent) ? consent : SiteConsent.Unable);
    }
}
