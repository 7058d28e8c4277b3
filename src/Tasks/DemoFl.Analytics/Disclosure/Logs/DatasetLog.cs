using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// Makes the disclosure log of a node's dataset follow the data through links, renames and new exports, and tells the owner. Thread-safe.
/// </summary>
/// <param name="path">The dataset's file or folder.</param>
/// <param name="state">The node's state folder.</param>
/// <param name="open">Opens the dataset; null if it is no table.</param>
internal sealed class DatasetLog(string path, string state, Func<TableReader>? open)
{
    private readonly Lock _gate = new();
    private readonly DatasetIndex _index = new(state);
    private readonly HashSet<string> _told = [];

    /// <summary>For the present version of the data, by the path of each part's log.</summary>
    private readonly Dictionary<string, LogSearch> _searches = [];

    /// <summary>The versions of earlier logs that have been added. A suspended job or another node may still write to them.</summary>
    private readonly Dictionary<DisclosureLogPlace, string> _added = [];
    private TableComparison? _rows;

    /// <summary>The node's name; empty if unknown.</summary>
    public string Node { get; init; } = "";

    /// <summary>The name under which the node offers the dataset.</summary>
    public string Name { get; init; } = "";

    /// <summary>The paths of all datasets that the node offers.</summary>
    public IReadOnlyList<string> Offered { get; init; } = [];

    /// <summary>Shows the owner a line.</summary>
    public Action<string> Tell { get; init; } = _ => { };

    /// <summary>The path of a part's log, after it has inherited from the logs that came before it.</summary>
    /// <exception cref="InvalidDataException">One of the logs is damaged.</exception>
    public string Prepare(int parts = 1, int part = 0)
    {
        using var scope = _gate.EnterScope();
        var use = DatasetUse.Of(path) with { Node = Node, Name = Name };
        string suffix = OwnerTableSource.BookSuffix(parts, part);
        string log = Prepare(new DisclosureLogPlace(use.Target + suffix, state));

        // This also refuses a log that has lost entries.
        bool isNew = OwnerBook.IsNew(log);
        _index.Add(use.Path, use.Target + suffix);
        if (_rows is null || _rows.IsUnread || _rows.Version != TableComparison.VersionOf(use.Target))
        {
            _rows = new TableComparison(use.Target, open);
            _searches.Clear();
            _added.Clear();
        }

        if (!_searches.TryGetValue(log, out var search))
        {
            _rows.Store(log);
            search = new LogSearch(use, suffix, state, Offered, _rows);
            _searches[log] = search;
            if (_index.Add(use))
            {
                search.Overlapping.ForEach(WarnOfOverlap);
            }
        }

        search.Predecessors.ForEach(earlier => Inherit(earlier, log));
        if (isNew && !File.Exists(log))
        {
            string lost = search.Vanished is [] ? "" : $" Datasets that are gone had {string.Join(", ", search.Vanished)}.";
            TellOnce(BeginsEmpty(path, log) + lost);
        }

        return log;
    }

    /// <summary>The node's other datasets that have largely the same rows and a log of their own, with those logs.</summary>
    /// <inheritdoc cref="Prepare(int, int)" path="/exception"/>
    public List<(string Table, string Log)> Twins(int parts, int part)
    {
        using var scope = _gate.EnterScope();
        string own = DatasetUse.Of(path).Target;
        var others = Offered.Where(Path.Exists).Select(table => DatasetUse.Of(table).Target).Where(target => target != own);
        List<(string Table, string Log)> twins = [];
        foreach (string target in others.Distinct())
        {
            var place = new DisclosureLogPlace(target + OwnerTableSource.BookSuffix(parts, part), state);
            if (place.Newest() is not { } other || TableComparison.StoredAt(place) is not { } sketch)
            {
                continue;
            }

            Prepare(parts, part);
            if (_rows!.Overlaps(sketch))
            {
                twins.Add((target, other));
            }
        }

        return twins;
    }

    /// <summary>The existing logs that a node would add to that of the undivided dataset. Writes nothing.</summary>
    public string[] Predecessors()
    {
        var use = DatasetUse.Of(path);
        var search = new LogSearch(use, OwnerTableSource.BookSuffix(1, 0), state, Offered, new TableComparison(use.Target, open));
        return [.. search.Predecessors.Select(place => place.Newest()).OfType<string>()];
    }

    /// <summary>The line for the owner of data that has no log yet.</summary>
    public static string BeginsEmpty(string data, string log) =>
        $"The disclosure log of {data} begins empty, with a full privacy budget: {log}. Include it in your backups. "
        + "If this data has answered before, stop the node and put the earlier log's files there.";

    private string Prepare(DisclosureLogPlace place)
    {
        if (place.IsLostFromReadOnlyFolder && place.Rescue())
        {
            TellOnce(place.RescueNotice);
        }

        bool isOnlyInState = !File.Exists(place.Beside) && File.Exists(place.InState);
        string log = place.Prepare();
        if (isOnlyInState && log == place.Beside)
        {
            TellOnce(
                $"There was no disclosure log beside {path}, so {log} continues {place.InState}. "
                    + "If this data has had a newer log, stop the node and put its files in place of both."
            );
        }

        return log;
    }

    private void Inherit(DisclosureLogPlace place, string log)
    {
        place.Rescue();
        place.RequireWhole();
        string version = TableComparison.VersionOf(place.Beside) + TableComparison.VersionOf(place.InState);
        bool isAdded = _added.GetValueOrDefault(place) == version && File.Exists(log);
        if (!isAdded && place.Newest() is { } earlier && LogInheritance.Add(earlier, log))
        {
            // Its requests would be listed beside the new ones, under the same IDs.
            _index.Remove(place.Beside);
            bool isComparable = DisclosureLogFile.Read(log).HasKeyOf(DisclosureLogFile.Read(earlier));
            TellOnce(
                $"{path} continues the data of {earlier}, so its disclosure log {log} has inherited that log's spending and answers. "
                    + "Requests need your approval again."
            );
            if (!isComparable)
            {
                DiagnosticSink.Report(
                    StudyCodes.DisclosureLogsIncomparable.Of(
                        $"{log}: {earlier}",
                        $"The logs {log} and {earlier} began separately, so rows that changed since the inherited answers are not noticed."
                    )
                );
            }
        }

        _added[place] = version;
    }

    private void WarnOfOverlap(string other) =>
        DiagnosticSink.Report(
            StudyCodes.DatasetsOverlap.Of(
                $"{path}: {other}",
                $"{path} and {other} have largely the same rows, but separate disclosure logs. Those rows spend both privacy budgets, and "
                    + "an analyst can subtract one dataset's answers from the other's. To prevent that, offer only one of them."
            )
        );

    private void TellOnce(string line)
    {
        if (_told.Add(line))
        {
            Tell(line);
        }
    }
}
