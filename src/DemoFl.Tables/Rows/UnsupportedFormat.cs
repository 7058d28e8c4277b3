using System.Text;

namespace DemoFl.Tables;

/// <summary>Recognises unsupported file formats by their magic bytes.</summary>
internal static class UnsupportedFormat
{
    private static readonly (byte[] Start, string Name)[] Known =
    [
        ([0xD0, 0xCF, 0x11, 0xE0], "an old Excel workbook, or one with a password"),
        ("<stata_dta>"u8.ToArray(), "a Stata file"),
        ([0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xC2, 0xEA, 0x81, 0x60], "a SAS file"),
        ("RDX2\n"u8.ToArray(), "an R file"),
        ("RDX3\n"u8.ToArray(), "an R file"),
        ("X\n\0\0"u8.ToArray(), "an R file"),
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

        if (start.StartsWith("$FL2"u8) || start.StartsWith("$FL3"u8))
        {
            throw new InvalidDataException(
                $"{path} is an SPSS file, which is not read; export it with value labels, in SPSS by File > Export > CSV Data, "
                    + "or in Python by pandas.read_spss(FILE).to_csv('table.csv', index=False)."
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
