namespace DemoFl.Privacy;

/// <summary>The sections that a disclosure log has between its answers and its trailer.</summary>
internal sealed record LogSections(bool HasSpending, bool HasProjects)
{
    public static readonly LogSections All = new(HasSpending: true, HasProjects: true);
}

/// <summary>Reads the disclosure logs of versions 1 and 2, in memory. The next entry replaces the file with one of version 3.</summary>
internal static class LogMigration
{
    /// <summary>Null if the file has neither version's header.</summary>
    public static LogSections? SectionsOf(ReadOnlySpan<byte> file)
    {
        if (file.StartsWith("demofl book 1\n"u8))
        {
            return new LogSections(HasSpending: false, HasProjects: false);
        }

        return file.StartsWith("demofl book 2\n"u8) ? new LogSections(HasSpending: true, HasProjects: false) : null;
    }

    /// <summary>
    /// Release 2 wrote no trailer, so any column that it answered may have had a histogram. The digest 0 stands for its unknown edges, and
    /// matches no others.
    /// </summary>
    public static DisclosureLogFile WithoutTrailer(DisclosureLogFile log)
    {
        var columns = log.Answers.SelectMany(entry => entry.Columns);
        var bins = columns.Select(column => ExactBins.Of(column.Key, column.Value, edges: []) with { Edges = 0 });
        return log with { Bins = [.. bins.Distinct()] };
    }
}
