using DemoFl.Storage;

namespace DemoFl.Consent;

/// <summary>
/// Remembers the datasets with which a node has joined a differentially private job, so that a server cannot return with the same job
/// without noise. Thread-safe.
/// </summary>
internal sealed class EpsilonLatch
{
    private const string FileName = "joined-with-epsilon.txt";

    /// <summary>Stands for a dataset without a name.</summary>
    private const string Unnamed = "*";

    private readonly Lock _lock = new();
    private readonly HashSet<string> _datasets = [];
    private string? _folder;

    /// <summary>A latch that survives restarts.</summary>
    /// <exception cref="RecordException">The file cannot be read.</exception>
    public static EpsilonLatch In(string folder)
    {
        var latch = new EpsilonLatch { _folder = folder };
        string path = Path.Combine(folder, FileName);
        try
        {
            latch._datasets.UnionWith(File.Exists(path) ? File.ReadAllLines(path) : []);
            return latch;
        }
        catch (Exception e) when (RecordException.IsDenial(e))
        {
            throw RecordException.Of(folder, e);
        }
    }

    public bool IsSet(string? dataset)
    {
        lock (_lock)
        {
            return _datasets.Contains(dataset ?? Unnamed);
        }
    }

    /// <exception cref="RecordException">The file cannot be written.</exception>
    public void Set(string? dataset)
    {
        lock (_lock)
        {
            if (_folder is not null && !IsSet(dataset))
            {
                Store(_folder, [.. _datasets, dataset ?? Unnamed]);
            }

            _datasets.Add(dataset ?? Unnamed);
        }
    }

    private static void Store(string folder, string[] datasets)
    {
        try
        {
            Directory.CreateDirectory(folder);
            byte[] lines = System.Text.Encoding.UTF8.GetBytes(string.Concat(datasets.Select(name => $"{name}\n")));
            DurableFile.Write(Path.Combine(folder, FileName), file => file.Write(lines), OwnerFolder.PrivateMode);
        }
        catch (Exception e) when (RecordException.IsDenial(e))
        {
            throw RecordException.Of(folder, e);
        }
    }
}
