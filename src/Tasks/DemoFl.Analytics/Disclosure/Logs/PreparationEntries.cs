using DemoFl.Privacy;

namespace DemoFl.Analytics.Disclosure;

/// <summary>The stored logs of questions mark a table's preparation only by its text, so that text is part of their format.</summary>
internal static class PreparationEntries
{
    private const string Prefix = "preparation of training on ";

    public static string TextOf(IEnumerable<string> columns) => Prefix + string.Join(", ", columns);

    public static bool Include(LoggedQuestion question) => question.Text.StartsWith(Prefix, StringComparison.Ordinal);
}
