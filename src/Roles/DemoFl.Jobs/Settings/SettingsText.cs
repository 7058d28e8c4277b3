using System.Text;
using System.Text.RegularExpressions;

namespace DemoFl.Jobs;

/// <summary>Decodes a settings file: UTF-8, UTF-16 or UTF-32, with or without a byte-order mark (YAML 1.2, section 5.2).</summary>
internal static partial class SettingsText
{
    private const char Undecodable = '\uFFFD';

    /// <exception cref="SettingsException">A key or value uses a legacy code page, which its bytes alone do not identify.</exception>
    public static string Read(string path)
    {
        byte[] bytes = File.ReadAllBytes(path);
        using var reader = new StreamReader(new MemoryStream(bytes), UnmarkedEncoding(bytes), detectEncodingFromByteOrderMarks: true);
        string text = reader.ReadToEnd();
        string[] lines = text.ReplaceLineEndings("\n").Split('\n');
        int bad = Array.FindIndex(lines, line => Comment().Replace(line, "").Contains(Undecodable, StringComparison.Ordinal));
        if (bad < 0)
        {
            return text;
        }

        var place = new SettingPlace(path, bad + 1);
        throw new SettingsException([new SettingError(place, "the encoding is not UTF-8, perhaps Windows-1252. Save the file as UTF-8.")]);
    }

    private static Encoding UnmarkedEncoding(ReadOnlySpan<byte> bytes) =>
        bytes switch
        {
            [0, 0, 0, not 0, ..] => new UTF32Encoding(bigEndian: true, byteOrderMark: false),
            [not 0, 0, 0, 0, ..] => Encoding.UTF32,
            [0, not 0, ..] => Encoding.BigEndianUnicode,
            [not 0, 0, ..] => Encoding.Unicode,
            _ => Encoding.UTF8,
        };

    [GeneratedRegex(@"(?:^|\s)#.*")]
    private static partial Regex Comment();
}
