namespace DemoFl.Mesh.Models;

/// <summary>Fetches the files of log entries in the background. Entries that are sent again start no second fetch. Thread-safe.</summary>
/// <param name="keyOf">Identifies a file.</param>
internal sealed class RunningFetches<TFile, TKey>(Func<TFile, TKey> keyOf)
{
    private readonly HashSet<TKey> _underWay = [];

    /// <summary>Fetches the files in turn, unless one is under way, and calls <paramref name="done"/> if all have arrived.</summary>
    public void Start(IReadOnlyList<TFile> files, Func<TFile, Task<bool>> tryFetch, Func<ValueTask> done)
    {
        TKey[] keys = [.. files.Select(keyOf)];
        lock (_underWay)
        {
            if (_underWay.Overlaps(keys))
            {
                return;
            }

            _underWay.UnionWith(keys);
        }

        _ = Task.Run(async () =>
        {
            bool all = true;
            foreach (var file in files)
            {
                all &= await tryFetch(file);
            }

            lock (_underWay)
            {
                _underWay.ExceptWith(keys);
            }

            if (all)
            {
                await done();
            }
        });
    }
}
