using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using DemoFl.Consent;
using DemoFl.Privacy;
using DemoFl.Storage;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// The datasets whose disclosure logs the nodes of a state folder have used, so that one command finds all their requests, and a table
/// finds the log of the one that it replaces.
/// </summary>
/// <param name="state">The state folder.</param>
internal sealed partial class DatasetIndex(string state)
{
    private readonly string _folder = Path.Combine(state, "datasets");

    /// <summary>Each dataset's full path, and that of its log beside it. A dataset in parts has several logs.</summary>
    public IEnumerable<(string Table, string Beside)> All =>
        from file in Files("*.txt")
        let paths = File.ReadAllLines(file)
        where paths.Length == 2
        orderby paths[1]
        select (paths[0], paths[1]);

    /// <summary>The recorded uses, and one by an unknown node for each of <see cref="All"/>.</summary>
    /// <exception cref="InvalidDataException">A file is damaged.</exception>
    public IEnumerable<DatasetUse> Uses()
    {
        var recorded = Files("*.json").Select(file => JsonLines.ReadWhole(file, DatasetJson.Default.DatasetUse)!);
        var ofUnknownNodes = All.Select(log => new DatasetUse(log.Table, BookSuffix().Replace(log.Beside, "")));
        return recorded.Concat(ofUnknownNodes);
    }

    /// <summary>Notes a dataset if the state folder can be written. Otherwise its owner has to name the table.</summary>
    public void Add(string table, string beside) => WriteNew(EntryOf(beside), $"{table}\n{beside}\n");

    /// <summary>Returns whether the use is new.</summary>
    public bool Add(DatasetUse use)
    {
        string json = JsonSerializer.Serialize(use, DatasetJson.Default.DatasetUse);
        return WriteNew(Path.Combine(_folder, $"{Ask.IdOf(json)}.json"), $"{json}\n");
    }

    /// <summary>Leaves a log out of <see cref="All"/> until it is used again.</summary>
    public void Remove(string beside) => Try(() => File.Delete(EntryOf(beside)));

    private string EntryOf(string beside) => Path.Combine(_folder, $"{Ask.IdOf(beside)}.txt");

    private string[] Files(string pattern) => Directory.Exists(_folder) ? Directory.GetFiles(_folder, pattern) : [];

    private bool WriteNew(string path, string text)
    {
        bool isNew = !File.Exists(path);
        if (isNew && Directory.Exists(state))
        {
            Try(() =>
            {
                Directory.CreateDirectory(_folder);
                DurableFile.WriteShared(path, file => file.Write(Encoding.UTF8.GetBytes(text)));
            });
        }

        return isNew;
    }

    private static void Try(Action write)
    {
        try
        {
            write();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A read-only state folder must not keep the node from answering. A log that then begins empty says so.
        }
    }

    [GeneratedRegex(@"(\.[0-9]+-of-[0-9]+)?\.book\z")]
    private static partial Regex BookSuffix();
}

/// <summary>A dataset as a node has offered it.</summary>
/// <param name="Path">The full path that the owner gave.</param>
/// <param name="Target">The path to which it led, and after which the log is named.</param>
/// <param name="Node">The node's name; empty if unknown.</param>
/// <param name="Name">The dataset's name; empty for that of <c>--data</c>.</param>
internal sealed record DatasetUse(string Path, string Target, string Node = "", string Name = "")
{
    public static DatasetUse Of(string path) => new(System.IO.Path.GetFullPath(path), Links.TargetOf(path));

    public bool IsOfNode(DatasetUse other) => Node is not "" && Node == other.Node;
}
