namespace DemoFl.Tables;

/// <summary>A data format of a statistics package or of Arrow, which is recognised in order to say how to export it.</summary>
/// <param name="Name">The format, with its article.</param>
/// <param name="Export">The way to export it, continuing "export it ...".</param>
/// <param name="Extensions">The usual endings of its files' names.</param>
internal sealed record StatisticalFormat(string Name, string Export, params string[] Extensions)
{
    /// <summary>The number of leading bytes that <see cref="Refuse"/> needs.</summary>
    public const int StartBytes = 512;

    private static readonly StatisticalFormat Stata = new(
        "a Stata file",
        "in Stata by export delimited table.csv, or in Python by pandas.read_stata(FILE).to_parquet('table.parquet')",
        ".dta"
    );

    private static readonly StatisticalFormat Sas = new(
        "a SAS file",
        "in SAS by PROC EXPORT with DBMS=CSV, or in Python by pandas.read_sas(FILE, encoding='utf-8').to_csv('table.csv', index=False)",
        ".sas7bdat",
        ".xpt"
    );

    private static readonly StatisticalFormat Spss = new(
        "an SPSS file",
        "with value labels, in SPSS by File > Export > CSV Data, or in Python by pandas.read_spss(FILE).to_csv('table.csv', index=False)",
        ".sav",
        ".zsav"
    );

    private static readonly StatisticalFormat Feather = new(
        "a Feather (Arrow) file",
        "in Python by pandas.read_feather(FILE).to_parquet('table.parquet')",
        ".feather",
        ".arrow",
        ".ipc"
    );

    private static readonly StatisticalFormat ArrowStream = new(
        "an Arrow stream",
        "in Python by polars.read_ipc_stream(FILE).write_parquet('table.parquet')",
        ".arrows"
    );

    private static readonly StatisticalFormat RObject = new(
        "an R file",
        "in R by write.csv(readRDS(FILE), 'table.csv', row.names = FALSE)",
        ".rds"
    );

    private static readonly StatisticalFormat RWorkspace = new(
        "an R workspace",
        "in R by write.csv(get(load(FILE)), 'table.csv', row.names = FALSE)",
        ".rdata",
        ".rda"
    );

    private static readonly StatisticalFormat[] All = [Stata, Sas, Spss, Feather, ArrowStream, RObject, RWorkspace];

    /// <summary>The first bytes of a sas7bdat file.</summary>
    private static ReadOnlySpan<byte> SasMagic => [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xC2, 0xEA, 0x81, 0x60];

    /// <param name="path">The file.</param>
    /// <param name="start">Its first bytes, after gzip but before any text decoding.</param>
    /// <exception cref="InvalidDataException">The file is in one of these formats.</exception>
    public static void Refuse(string path, ReadOnlySpan<byte> start)
    {
        if ((OfContent(start) ?? OfName(path, start)) is { } format)
        {
            throw new InvalidDataException($"{path} is {format.Name}, which is not read; export it {format.Export}.");
        }
    }

    private static StatisticalFormat? OfContent(ReadOnlySpan<byte> start) =>
        start switch
        {
            // Before Stata 13, a file begins with its format's number, its byte order and the file type 1.
            [>= 102 and <= 115, 1 or 2, 1, ..] => Stata,
            _ when start.StartsWith("<stata_dta>"u8) => Stata,
            _ when start.StartsWith(SasMagic) => Sas,
            _ when start.StartsWith("HEADER RECORD*******LIB"u8) || start.StartsWith("**COMPRESSED** "u8) => Sas,
            _ when start.StartsWith("$FL2"u8) || start.StartsWith("$FL3"u8) || start.IndexOf("ASCII SPSS PORT FILE"u8) >= 0 => Spss,
            _ when start.StartsWith("ARROW1\0\0"u8) || (start.StartsWith("FEA1"u8) && start.Contains((byte)0)) => Feather,
            [0xFF, 0xFF, 0xFF, 0xFF, ..] => ArrowStream,
            _ when start.StartsWith("X\n\0\0"u8) => RObject,
            _ when start.StartsWith("RDX2\n"u8) || start.StartsWith("RDX3\n"u8) => RWorkspace,
            _ when start.StartsWith("RDA2\n"u8) || start.StartsWith("RDA3\n"u8) => RWorkspace,
            _ => null,
        };

    /// <summary>Recognises a variant, such as R's xz compression, by its name. Text is read whatever its name is.</summary>
    private static StatisticalFormat? OfName(string path, ReadOnlySpan<byte> start)
    {
        bool hasControlBytes = start.ContainsAnyInRange((byte)0, (byte)8);
        if (!hasControlBytes || TextContent.MarkOf(start).Encoding is not null)
        {
            return null;
        }

        string extension = Path.GetExtension(path);
        return Array.Find(All, format => format.Extensions.Contains(extension, StringComparer.OrdinalIgnoreCase));
    }
}
