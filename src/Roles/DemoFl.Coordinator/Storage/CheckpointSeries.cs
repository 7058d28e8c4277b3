using System.Globalization;
using DemoFl.Storage;

namespace DemoFl.Coordinator.Storage;

/// <summary>The files <c>round-N</c> of one folder, which need not be there yet.</summary>
internal sealed class CheckpointSeries(string folder, string extension = CheckpointSeries.Tensors)
{
    /// <summary>Ends the names of models.</summary>
    public const string Tensors = ".safetensors";

    /// <summary>Ends the names of what a run commits that trains nothing.</summary>
    public const string States = ".state";

    private const string Prefix = "round-";

    /// <summary>The newest, whether or not its round was committed, or null.</summary>
    public (string Path, ulong Round)? Newest => NewestFirst().Select(p => ((string, ulong)?)(p, NumberOf(p))).FirstOrDefault();

    public static string NameOf(ulong round, string extension = Tensors) => $"{Prefix}{round:D6}{extension}";

    public string PathOf(string name) => Path.Combine(folder, name);

    /// <summary>Makes the folder, durably.</summary>
    public void Prepare()
    {
        if (!Directory.Exists(folder))
        {
            Directory.CreateDirectory(folder);
            DurableFile.SyncDirectory(Path.GetDirectoryName(folder)!);
        }
    }

    /// <summary>Removes all but the newest so many.</summary>
    public void Keep(int count)
    {
        foreach (string old in NewestFirst().Skip(count))
        {
            File.Delete(old);
        }
    }

    /// <summary>Removes those of rounds after <paramref name="low"/> and before <paramref name="high"/>.</summary>
    public void RemoveBetween(ulong low, ulong high)
    {
        foreach (string between in NewestFirst().Where(p => NumberOf(p) > low && NumberOf(p) < high).ToArray())
        {
            File.Delete(between);
        }
    }

    /// <summary>The names of the files of the rounds before this one.</summary>
    internal IEnumerable<string> NamesBefore(ulong round) => NewestFirst().Where(p => NumberOf(p) < round).Select(p => Path.GetFileName(p));

    /// <summary>Removes files that were cut off while they were written.</summary>
    public void Tidy()
    {
        foreach (string half in In("*.tmp"))
        {
            File.Delete(half);
        }
    }

    /// <summary>Longer numbers are higher ones.</summary>
    private IEnumerable<string> NewestFirst() =>
        In(Prefix + "*" + extension).OrderByDescending(p => p.Length).ThenByDescending(p => p, StringComparer.Ordinal);

    private string[] In(string pattern) => Directory.Exists(folder) ? Directory.GetFiles(folder, pattern) : [];

    private static ulong NumberOf(string path) =>
        ulong.TryParse(Path.GetFileNameWithoutExtension(path).AsSpan(Prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out ulong number)
            ? number
            : 0;
}
