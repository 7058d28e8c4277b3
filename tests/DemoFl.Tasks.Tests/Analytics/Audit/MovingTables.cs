using DemoFl.Analytics.Disclosure;
using DemoFl.Learning;

namespace DemoFl.Analytics.Tests.Audit;

internal enum Move
{
    Rename,
    Link,

    /// <summary>A new file with the rows in reverse order and another separator. The earlier file stays.</summary>
    Export,
}

/// <summary>Owners whose tables have another path for every question.</summary>
/// <param name="folder">Holds the tables and the state folders.</param>
/// <param name="moves">The changes between questions, which repeat.</param>
/// <param name="keepsState">False gives each question a new state folder, which knows no earlier table.</param>
internal sealed class MovingTables(TemporaryFolder folder, Move[] moves, bool keepsState)
{
    /// <summary>By the site's original file.</summary>
    private readonly Dictionary<string, (string Path, int Turn)> _latest = [];

    public OwnerTableSource Next(string original)
    {
        var (earlier, turn) = _latest.GetValueOrDefault(original, (original, 0));
        string site = Path.GetFileNameWithoutExtension(original);
        string path = folder[$"{site}-{turn}.csv"];
        switch (turn == 0 ? Move.Rename : moves[(turn - 1) % moves.Length])
        {
            case Move.Rename:
                File.Move(earlier, path);
                break;
            case Move.Link:
                File.CreateSymbolicLink(path, Path.GetFileName(earlier));
                break;
            default:
                string[] lines = File.ReadAllLines(earlier);
                File.WriteAllLines(path, lines.Skip(1).Reverse().Prepend(lines[0]).Select(line => line.Replace(',', '\t')));
                break;
        }

        _latest[original] = (path, turn + 1);
        string state = Directory.CreateDirectory(folder[$"state-{site}-{(keepsState ? 0 : turn)}"]).FullName;
        var log = new DatasetLog(path, state, Datasets.ReaderOf(path)) { Node = site };
        return Datasets.TableOf(path, DatasetLimits.None) with { FindBook = () => log.Prepare() };
    }
}
