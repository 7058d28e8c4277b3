namespace DemoFl.Tables;

/// <summary>Microsoft.Data.Sqlite gives SQLite's own message only inside a longer one.</summary>
internal static class SqliteErrors
{
    /// <summary>Extracts the quoted text from <c>SQLite Error 1: 'no such table: visits'.</c></summary>
    public static string OwnWords(string message) =>
        message.IndexOf('\'', StringComparison.Ordinal) is >= 0 and var start && message.LastIndexOf('\'') is var end && end > start
            ? message[(start + 1)..end]
            : message;
}
