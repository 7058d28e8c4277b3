using System.Globalization;

namespace DemoFl.Reporting;

/// <summary>Sizes for people.</summary>
internal static class Bytes
{
    /// <summary>
    /// Reads a size such as 500M or 8G, in the binary units of Slurm and of the container engines; null for any other text. A bare
    /// number would mean another unit in each.
    /// </summary>
    public static long? Parse(string text)
    {
        if (text is "")
        {
            return null;
        }

        int unit = "MGT".IndexOf(text[^1], StringComparison.Ordinal);
        bool isNumber = int.TryParse(text[..^1], NumberStyles.None, CultureInfo.InvariantCulture, out int count);
        return unit >= 0 && isNumber && count is > 0 and < 1_000_000 ? (long)count << (20 + (10 * unit)) : null;
    }

    /// <summary>Decimal units, three digits.</summary>
    public static string Show(double count)
    {
        string[] units = ["B", "kB", "MB", "GB", "TB"];
        int unit = 0;
        while (count >= 999.5 && unit < units.Length - 1)
        {
            count /= 1000;
            unit++;
        }

        return string.Create(CultureInfo.InvariantCulture, $"{count:G3} {units[unit]}");
    }
}
