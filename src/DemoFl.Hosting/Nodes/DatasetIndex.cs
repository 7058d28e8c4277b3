using System.Text;
using DemoFl.Privacy;
using DemoFl.Storage;

namespace DemoFl.Hosting.Nodes;

/// <summary>
/// The datasets whose disclosure logs the nodes of a state folder have used, so that one command finds all their requests.
/// </summary>
/// <param name="state">The state folder.</param>
internal sealed class DatasetIndex(string state)
{
    private readonly string _folder = Path.Combine(state, "datasets");

    /// <summary>Each dataset's full path, and that of its log beside it. A dataset in parts has several logs.</summary>
    public IEnumerable<(string Table, string Beside)> All =>
        from file in Directory.Exists(_folder) ? Directory.GetFiles(_folder, "*.txt") : []
        let paths = File.ReadAllLines(file)
        where paths.Length == 2
        orderby paths[1]
        select (paths[0], paths[1]);

    /// <summary>Notes a dataset if the state folder can be written. Otherwise its owner has to name the table.</summary>
    public void Add(string table, string beside)
    {
        string path = Path.Combine(_folder, $"{OwnerRequest.IdOf(beside)}.txt");
        try
        {
            if (!File.Exists(path) && Directory.Exists(state))
            {
                Directory.CreateDirectory(_folder);
                DurableFile.WriteShared(path, file => file.Write(Encoding.UTF8.GetBytes($"{table}\n{beside}\n")));
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The index is a convenience, and must not keep the node from answering.
        }
    }
}
