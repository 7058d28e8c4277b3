using System.Text;
using System.Text.Unicode;

namespace DemoFl.Tables;

/// <summary>
/// Decodes a cell as UTF-8 if valid, else as Windows-1252, whose non-ASCII text is almost never valid UTF-8. No decoder for the whole file
/// reads two appended exports that differ in encoding, and UTF.Unknown 2.8.0 also misreads 3 of the 12 Western tables in the tests.
/// </summary>
internal static class CellText
{
    private static readonly Encoding Western = CodePagesEncodingProvider.Instance.GetEncoding(1252)!;

    public static string Of(ReadOnlySpan<byte> cell) => (Utf8.IsValid(cell) ? Encoding.UTF8 : Western).GetString(cell);
}
