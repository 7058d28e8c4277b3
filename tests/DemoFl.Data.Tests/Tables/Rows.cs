using System.Globalization;

namespace DemoFl.Tables.Tests;

/// <summary>Generates CSV text from a row template.</summary>
internal static class Rows
{
    public static string Of(string heading, int count, Func<int, FormattableString> row) =>
        string.Join('\n', [heading, .. Enumerable.Range(0, count).Select(i => row(i).ToString(CultureInfo.InvariantCulture)), ""]);
}
