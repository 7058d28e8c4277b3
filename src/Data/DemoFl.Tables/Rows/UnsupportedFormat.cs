using System.Text;

namespace DemoFl.Tables;

/// <summary>Recognises unsupported file formats by their magic bytes.</summary>
internal static class UnsupportedFormat
{
    private static readonly (byte[] Start, string Name)[] Known =
    [
        ([0xD0, 0xCF, 0x11, 0xE0], "an old Excel workbook, or one with a password"),
        ([0xFD, .. "7zXZ"u8], "compressed with xz"),
        ([0x28, 0xB5, 0x2F, 0xFD], "compressed with Zstandard"),
        ("BZh91AY&SY"u8.ToArray(), "compressed with bzip2"),
        ([0x89, .. "HDF"u8], "an HDF5 file"),
        ("%PDF"u8.ToArray(), "a PDF file"),
        ("<html"u8.ToArray(), "a web page"),
        ("<!DOCTYPE"u8.ToArray(), "a web page"),
        ("<?xml"u8.ToArray(), "an XML file"),
        ("{\""u8.ToArray(), "a JSON file"),
        ("[{"u8.ToArray(), "a JSON file"),
    ];

    /// <exception cref="InvalidDataException">The format is unsupported.</exception>
    public static void Refuse(string path, ReadOnlySpan<byte> start)
    {
        if (start.StartsWith("SQLite format 3"u8))
        {
            throw new InvalidDataException(
                $"{path} is an SQLite database; write a query into a file such as query.sql, below the line -- connection: Data Source={Path.GetFileName(path)}, and name that."
            );
        }

        foreach (var (bytes, name) in Known)
        {
            if (start.Length >= bytes.Length && (start.StartsWith(bytes) || Ascii.EqualsIgnoreCase(start[..bytes.Length], bytes)))
            {
                throw new InvalidDataException($"{path} is {name}, which is not read; save the table as .xlsx or CSV.");
            }
        }
    }
}
