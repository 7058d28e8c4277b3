using System.Text.Json;
using DemoFl.Analytics.Studies;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Analytics;

/// <summary>
/// The owner's file that names the column of persons. It lies beside the readings and is no part of them, so pins and approvals stay
/// valid when it changes.
/// </summary>
/// <param name="Column">The table's column; empty if each row is a different person.</param>
internal sealed record PersonFile(string Column)
{
    public static string PathOf(string book) => $"{book}.person";

    /// <summary>The owner's latest statement. It may lie beside the table although the node keeps its log elsewhere.</summary>
    /// <param name="table">The table's path.</param>
    /// <param name="book">The path of its disclosure log; null without one.</param>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static PersonChoice Read(string table, string? book)
    {
        string?[] books = [book, Path.Exists(table) ? OwnerTableSource.BookOf(table, parts: 1, part: 0) : null];
        string? newest = books.OfType<string>().Select(PathOf).Where(File.Exists).MaxBy(File.GetLastWriteTimeUtc);
        var stored = newest is null ? null : JsonLines.ReadWhole(newest, StudyJson.Default.PersonFile);
        return stored is null ? PersonRequest.ChoiceIn(books.OfType<string>().Distinct()) : new PersonChoice(stored.Column);
    }

    public void Write(string book)
    {
        JsonLines.Replace(PathOf(book), JsonSerializer.SerializeToUtf8Bytes(this, StudyJson.Default.PersonFile), isShared: true);
        PersonRequest.Withdraw(book);
    }
}
