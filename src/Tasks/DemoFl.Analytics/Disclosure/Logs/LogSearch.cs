using DemoFl.Analytics.Migration;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Storage;

namespace DemoFl.Analytics.Disclosure;

/// <summary>Finds the other disclosure logs that have answered for a dataset's rows. Writes nothing.</summary>
internal sealed class LogSearch
{
    private readonly string _state;
    private readonly string _suffix;

    /// <param name="own">The dataset.</param>
    /// <param name="suffix">The end of its log's name, which names the part of a divided dataset.</param>
    /// <param name="state">The state folder.</param>
    /// <param name="offered">The paths of all datasets that the node offers.</param>
    /// <param name="rows">Compares the dataset's rows.</param>
    public LogSearch(DatasetUse own, string suffix, string state, IReadOnlyList<string> offered, TableComparison rows)
    {
        _state = state;
        _suffix = suffix;
        var log = PlaceOf(own).Newest() is { } path ? DisclosureLogFile.Read(path) : null;
        bool isNew = log is null or { Marks: [], Inherited: [] };
        var known = new DatasetIndex(state).Uses().Concat(MisplacedLogs.Of(own.Path));
        var existing = offered.Where(Path.Exists).Select(table => DatasetUse.Of(table));
        var others = known.Concat(existing).Where(use => use.Target != own.Target);
        List<DisclosureLogPlace> withdrawn = [];
        foreach (var uses in others.GroupBy(use => use.Target))
        {
            var place = PlaceOf(uses.First());
            bool exists = Path.Exists(uses.Key);
            bool hadThisPath = uses.Any(use => Links.AreSame(use.Path, own.Path));
            if (Links.AreSame(uses.Key, own.Target) || (hadThisPath && !exists))
            {
                Predecessors.Add(place);
                continue;
            }

            bool needsSketch = (isNew || hadThisPath) && (File.Exists(place.Beside) || File.Exists(place.InState));
            if ((TableComparison.StoredAt(place) ?? (needsSketch ? TableComparison.SketchOf(uses.Key) : null)) is not { } sketch)
            {
                Vanished.AddRange(exists ? [] : [File.Exists(place.InState) ? place.InState : place.Beside]);
                continue;
            }

            if (!rows.Overlaps(sketch))
            {
                continue;
            }

            // Nodes with other names may share the state folder, and still offer their tables.
            bool isOfOtherNode = !hadThisPath && uses.Any(use => use.Node is not "") && !uses.Any(use => use.IsOfNode(own));
            if (exists && (isOfOtherNode || offered.Any(table => Links.AreSame(table, uses.Key))))
            {
                Overlapping.Add(uses.Key);
            }
            else if (hadThisPath || uses.Any(use => use.IsOfNode(own) && use.Name == own.Name) || AreRelated(log, place))
            {
                Predecessors.Add(place);
            }
            else
            {
                withdrawn.Add(place);
            }
        }

        // A dataset with a history of its own does not replace another one just because that is no longer offered.
        if (isNew && Predecessors.TrueForAll(place => place.Newest() is null))
        {
            Predecessors.AddRange(withdrawn);
        }

        // A new log takes the salt of its first predecessor, and the latest answers matter most.
        Predecessors = [.. Predecessors.OrderByDescending(place => File.GetLastWriteTimeUtc(place.Newest() ?? place.Beside))];
    }

    /// <summary>The logs to inherit: those of the same file, and of the tables that it replaces. Some may not exist.</summary>
    public List<DisclosureLogPlace> Predecessors { get; } = [];

    /// <summary>The tables with mostly the same rows that are offered side by side.</summary>
    public List<string> Overlapping { get; } = [];

    /// <summary>The logs of datasets that are gone and have left no sketch to compare.</summary>
    public List<string> Vanished { get; } = [];

    /// <summary>Whether one log began as the heir of the other, or both of a third.</summary>
    private static bool AreRelated(DisclosureLogFile? log, DisclosureLogPlace other) =>
        log is not null && other.Newest() is { } path && log.HasKeyOf(DisclosureLogFile.Read(path));

    private DisclosureLogPlace PlaceOf(DatasetUse use) => new(use.Target + _suffix, _state);
}
