using DemoFl.Cli.Commands;
using DemoFl.Hosting.Nodes;
using DemoFl.Learning;
using DemoFl.Sites;
using DemoFl.Storage;
using DemoFl.Tables;

namespace DemoFl.Cli.OwnerPage;

/// <summary>
/// Describes one table by its rows, columns and date. It counts them in the background, when a steward looks and the table's files have
/// changed, and keeps the result only in memory. Thread-safe.
/// </summary>
/// <param name="name">The dataset's name.</param>
/// <param name="spec">The table's specification.</param>
/// <param name="clock">Dates the counts.</param>
internal sealed class TablePanel(string name, string spec, TimeProvider clock)
{
    private const int ColumnsShown = 200;

    /// <summary>A database changes without a trace in its query's file.</summary>
    private static readonly TimeSpan DatabaseInterval = TimeSpan.FromHours(1);

    /// <summary>A failure may pass, as when a file is locked or a database is down.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly string _path = Datasets.PlaceOf(spec)!;

    /// <summary>The latest pass over the table. At most one runs at a time.</summary>
    private Pass? _pass;

    private bool IsDatabase => QueryFile.IsOne(_path);

    public static TablePanel[] Of(NodeHost host)
    {
        var tables = host.Data.Specs.Where(dataset => Datasets.IsTable(dataset.Value));
        return [.. tables.Select(table => new TablePanel(table.Key, table.Value, TimeProvider.System))];
    }

    /// <summary>Returns at once, with a pending entry while the table is being counted.</summary>
    public Panel Read()
    {
        string label = name == DataSettings.Unnamed ? Path.GetFileName(_path) : name;
        return Panel.Read($"Table {label}", "This description stays at your site.", () => [Describe()]);
    }

    private PanelEntry Describe()
    {
        string target = Links.TargetOf(_path);
        string[] files = Directory.Exists(target) ? Directory.GetFiles(target, "*", SearchOption.AllDirectories) : [target];
        var pass = CurrentPass(files);
        if (!pass.Ended.IsCompleted)
        {
            return new PanelEntry("The node is counting its rows.", _path) { IsPending = true };
        }

        var table = pass.Count.GetAwaiter().GetResult();
        string rows = table.Rows == 1 ? "1 row" : $"{table.Rows:N0} rows";
        string columns = table.Columns.Count == 1 ? "1 column" : $"{table.Columns.Count:N0} columns";
        string source = IsDatabase
            ? $"The database query {_path} returned these at the time shown. The page repeats it after an hour."
            : $"{_path} was last changed at the time shown.";
        var time = IsDatabase ? pass.Ended.Result : files.Max(File.GetLastWriteTimeUtc);
        return new PanelEntry($"{rows} and {columns}", source, ColumnsOf(table)) { Time = time };
    }

    private static string ColumnsOf(TableOutline table)
    {
        if (!table.HasNames)
        {
            return "Its columns have no names.";
        }

        string more = table.Columns.Count > ColumnsShown ? $" and {table.Columns.Count - ColumnsShown:N0} more" : "";
        return $"Columns: {string.Join(", ", table.Columns.Take(ColumnsShown))}{more}";
    }

    private Pass CurrentPass(string[] files)
    {
        var sources = files.Append(Datasets.MappingPathOf(spec)).OfType<string>().Order(StringComparer.Ordinal);
        string version = string.Join('\n', sources.Select(StoredCheck.VersionOf));
        using var scope = _gate.EnterScope();
        if (_pass is null || IsOutdated(_pass, version))
        {
            var count = Task.Run(() => Datasets.ReadOutline(spec));
            var ended = count.ContinueWith(_ => clock.GetUtcNow(), TaskScheduler.Default);
            _pass = new Pass(version, count, ended);
        }

        return _pass;
    }

    private bool IsOutdated(Pass pass, string version)
    {
        if (!pass.Ended.IsCompleted)
        {
            return false;
        }

        if (pass.Version != version)
        {
            return true;
        }

        // A pass ages from its end, so that one which outlasts its interval is still shown.
        var age = clock.GetUtcNow() - pass.Ended.Result;
        return pass.Count.IsCompletedSuccessfully ? IsDatabase && age >= DatabaseInterval : age >= RetryInterval;
    }

    /// <param name="Version">The version of the table's files and its mapping when the pass began.</param>
    /// <param name="Count">Its outcome.</param>
    /// <param name="Ended">The time of that outcome, even if it is a failure.</param>
    private sealed record Pass(string Version, Task<TableOutline> Count, Task<DateTimeOffset> Ended);
}
