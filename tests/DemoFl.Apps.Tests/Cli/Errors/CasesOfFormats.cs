namespace DemoFl.Cli.Tests.Errors;

/// <summary>Error table rows for file formats and size limits, with the command lines that trigger them; f is a temporary folder.</summary>
internal static class CasesOfFormats
{
    public static readonly Dictionary<string, Func<TemporaryFolder, string[]>> All = new(StringComparer.Ordinal)
    {
        ["{file} is {form}, which is not read; export it {how}."] = f => ["data", "describe", f.Write("table.sav", "$FL2@(#) IBM SPSS")],
        ["{file}: the table has {n} columns, above the limit of {n}; export only those that you need."] = f =>
            ["data", "describe", f.Write("table.csv", string.Join(',', Enumerable.Range(0, 100_000)))],
        ["{folder} is a Delta, Hudi or Iceberg table, whose files may include deleted rows; export it as plain Parquet."] = f =>
            ["data", "describe", Directory.CreateDirectory(f["_delta_log"]).Parent!.FullName],
        ["{file} is not a Parquet part file; move it out of {folder}, or name a single file."] = f => ["data", "describe", MixedFolder(f)],
    };

    private static string MixedFolder(TemporaryFolder f)
    {
        f.Write("part-0.parquet", "PAR1");
        f.Write("part-1.csv", "age,sick");
        return f.Path;
    }
}
