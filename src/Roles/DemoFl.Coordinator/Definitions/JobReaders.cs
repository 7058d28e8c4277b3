namespace DemoFl.Coordinator.Definitions;

/// <summary>The values of the job key <c>readers</c>. Any other value is a list of users' names.</summary>
internal static class JobReaders
{
    /// <summary>Leaves the choice to the service, which stores <see cref="Author"/> instead if its jobs are private.</summary>
    public const string Auto = "auto";
    public const string All = "all";
    public const string Author = "author";

    public static string TextIn(IReadOnlyDictionary<string, string> settings) => settings.GetValueOrDefault(JobKeyNames.Readers, Auto);

    public static bool IsRestricted(IReadOnlyDictionary<string, string> settings) => TextIn(settings) is not (Auto or All);

    /// <summary>The author and the named users of a private job; empty for another job.</summary>
    public static string[] Of(IReadOnlyDictionary<string, string> settings, string author)
    {
        var named = TextIn(settings).Split(',', StringSplitOptions.TrimEntries).Except([Author, author]);
        return IsRestricted(settings) ? [author, .. named] : [];
    }
}
