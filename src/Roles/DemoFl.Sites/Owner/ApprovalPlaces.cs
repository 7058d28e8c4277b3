using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Identity;
using DemoFl.JobCode;
using DemoFl.Learning;

namespace DemoFl.Sites;

/// <summary>Finds the places of the decisions of a state folder's nodes, datasets and rosters.</summary>
/// <param name="state">The state folder.</param>
internal sealed class ApprovalPlaces(string state)
{
    public ConsentPlace Rosters => ConsentPlace.OfRosters(Path.Combine(state, RosterStore.FolderName));

    /// <summary>The nodes, then the datasets, then the rosters.</summary>
    public IEnumerable<ConsentPlace> All()
    {
        var datasets = new DatasetIndex(state).All.Select(log => PlaceOf(log.Table, log.Beside));
        var nodes = Nodes(only: null).Concat(Trainers());
        var data = datasets.Concat(OfCode());
        return nodes.Concat(data).Append(Rosters);
    }

    /// <summary>The nodes that have had a request for a job, or only the named one of them.</summary>
    public ConsentPlace[] Nodes(string? only)
    {
        var root = new DirectoryInfo(ConsentPlace.JobsRoot(state));
        var folders = root.Exists ? root.GetDirectories() : [];
        var names = folders.Select(folder => folder.Name).Where(name => only is null || name == only);
        return [.. names.Order(StringComparer.Ordinal).Select(name => ConsentPlace.OfJobs(state, name))];
    }

    /// <summary>A dataset, and its parts if nodes share it.</summary>
    /// <param name="table">The full path of an existing dataset.</param>
    public IEnumerable<ConsentPlace> Dataset(string table)
    {
        var logs = new DatasetIndex(state).All.Where(log => log.Table == table).Select(log => log.Beside);
        string wholeLog = OwnerTableSource.BookOf(table, parts: 1, part: 0);
        var places = logs.Prepend(wholeLog).Distinct().Select(beside => PlaceOf(table, beside));
        return places.Concat(OfCode().Where(place => place.Name == table));
    }

    /// <summary>The data of trainers, under the names of their nodes. See <see cref="DataOwner.TrainerBookOf"/>.</summary>
    private IEnumerable<ConsentPlace> Trainers()
    {
        const string Suffix = ".trainer.book" + ConsentPlace.Extension;
        string[] folders = Directory.Exists(state) ? Directory.GetDirectories(state, $"*{Suffix}") : [];
        foreach (string folder in folders.Order(StringComparer.Ordinal))
        {
            string node = Path.GetFileName(folder)[..^Suffix.Length].Split('+')[0];
            yield return new ConsentPlace(node, Path.GetFullPath(folder));
        }
    }

    private IEnumerable<ConsentPlace> OfCode() => CodeStore.AllIn(state).Select(store => store.Place);

    private ConsentPlace PlaceOf(string table, string beside)
    {
        var log = new DisclosureLogPlace(beside, state);
        return ConsentPlace.OfDataset(table, File.Exists(log.InState) ? log.InUse() : log.Beside);
    }
}
