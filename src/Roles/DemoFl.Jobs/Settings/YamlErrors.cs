using YamlDotNet.Core;

namespace DemoFl.Jobs;

/// <summary>YamlDotNet reports a duplicate key only in the text of a general exception.</summary>
internal static class YamlErrors
{
    private const string Duplicate = "Duplicate key";

    /// <summary>The key that is given twice; null for any other error.</summary>
    public static string? DuplicateKeyOf(YamlException error) =>
        error.Message.StartsWith(Duplicate, StringComparison.Ordinal) ? error.Message[Duplicate.Length..].Trim() : null;
}
