using System.Numerics;
using System.Security.Cryptography;
using System.Text;
using DemoFl.Tables;

namespace DemoFl.Marketplace.Members;

/// <summary>
/// Finds rows that a join or a repeated export has copied. They would raise their owner's weight in the model, and shift the pay. Equal
/// rows also occur by chance, above all if the columns have few values, and those are not copies.
/// </summary>
internal static class DuplicateRows
{
    private const int LeastRepeated = 20,
        MostSampled = 20_000;

    /// <summary>Correlated columns make equal rows several times as likely as independent ones.</summary>
    private const int ChanceMargin = 10;

    /// <summary>The number of surplus rows in a file.</summary>
    public static long CountIn(string path, TableOptions? options = null)
    {
        int[] counts = [.. RowsOf(path, options).CountBy(HashOf).Select(row => row.Value)];
        int repeated = counts.Count(count => count > 1);
        if (repeated < LeastRepeated)
        {
            return 0;
        }

        long rows = counts.Sum(count => (long)count);
        double pairs = counts.Length * (counts.Length - 1.0) / 2;
        double byChance = pairs * ChanceOfEqualRows([.. RowsOf(path, options).DistinctBy(HashOf).Take(MostSampled)]);
        if (repeated > LeastRepeated + (ChanceMargin * byChance))
        {
            return rows - counts.Length;
        }

        // Chance does not give every row's count a common factor.
        long factor = (long)counts.Aggregate(BigInteger.Zero, (common, count) => BigInteger.GreatestCommonDivisor(common, count));
        return rows - (rows / factor);
    }

    /// <summary>The probability that two rows are equal, if the most varied column is independent of the rest.</summary>
    private static double ChanceOfEqualRows(string[][] rows)
    {
        int varied = Enumerable.Range(0, rows[0].Length).MinBy(column => ShareOfEqualPairs(row => row[column]));
        double ofRest = ShareOfEqualPairs(row => string.Join('\0', row.Where((_, column) => column != varied)));
        return ShareOfEqualPairs(row => row[varied]) * Math.Max(ofRest, 1.0 / rows.Length);

        double ShareOfEqualPairs(Func<string[], string> key)
        {
            double equalPairs = rows.CountBy(key).Sum(same => PairsOf(same.Value));
            return equalPairs / PairsOf(rows.Length);
        }

        static double PairsOf(int count) => count * (count - 1.0);
    }

    private static long HashOf(string[] row) => BitConverter.ToInt64(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', row))));

    private static IEnumerable<string[]> RowsOf(string path, TableOptions? options)
    {
        using var table = TableReader.Open(path, options);
        while (table.Read())
        {
            yield return [.. Enumerable.Range(0, table.Columns.Count).Select(table.TextOf)];
        }
    }
}
