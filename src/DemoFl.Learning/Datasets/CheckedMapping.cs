using System.Text;
using DemoFl.Storage;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>A file beside a table that names the mapping of its last <c>demofl data check</c>, if that mapping changes values.</summary>
internal static class CheckedMapping
{
    /// <param name="book">The path of the disclosure log beside the table.</param>
    /// <param name="file">The mapping's path; null after a check without such a mapping.</param>
    public static void Write(string book, string? file)
    {
        if (file is not null)
        {
            DurableFile.WriteShared(PathOf(book), stream => stream.Write(Encoding.UTF8.GetBytes(Path.GetFullPath(file))));
        }
        else
        {
            File.Delete(PathOf(book));
        }
    }

    /// <summary>Warns the owner if a table that is read without a mapping was checked with one.</summary>
    public static void WarnIfOmitted(string table)
    {
        if (Path.Exists(table) && Read(table) is { } mapping)
        {
            TableRead.Warn(
                table,
                TrainingCodes.MappingOmitted.Of(
                    $"It was checked with a mapping that changes its values, but is read without it. Append ,mapping={mapping} "
                        + "to its path. If it needs none, run `demofl data check` without --mapping and --out."
                )
            );
        }
    }

    private static string PathOf(string book) => $"{book}.mapping";

    private static string? Read(string table)
    {
        try
        {
            string path = PathOf(OwnerTableSource.BookOf(table, parts: 1, part: 0));
            return File.Exists(path) ? File.ReadAllText(path) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A reminder must not keep the table from being read.
            return null;
        }
    }
}
