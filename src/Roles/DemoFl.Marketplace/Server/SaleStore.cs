using System.Collections.Concurrent;
using System.Text.Json;
using DemoFl.Market;
using DemoFl.Storage;

namespace DemoFl.Marketplace.Desk;

/// <summary>Store of a market's sales, one folder each. Changes are persisted before they are published. Thread-safe.</summary>
internal sealed class SaleStore
{
    private const string FactsFile = "sale.json",
        ProgressFile = "models.json";

    private readonly string _folder;
    private readonly ConcurrentDictionary<string, Entry> _sales = [];
    private readonly AsyncSignal _changed = new();
    private readonly Lock _gate = new();
    private readonly long _started;
    private long _version;

    /// <exception cref="IOException">The folder cannot be used.</exception>
    /// <exception cref="InvalidDataException">A file in it is damaged.</exception>
    public SaleStore(string folder, TimeProvider clock)
    {
        // Start above every version of the previous process, so that pollers miss nothing. Assumes under 1,000 changes per second.
        _started = clock.GetUtcNow().ToUnixTimeMilliseconds();
        _version = _started;
        _folder = Directory.CreateDirectory(folder).FullName;
        foreach (string path in Directory.EnumerateDirectories(_folder).Select(f => Path.Combine(f, FactsFile)).Where(File.Exists))
        {
            var facts = Read(path, MarketplaceJson.Default.SaleFacts);
            _sales[facts.Id] = new Entry(facts, ++_version);
        }
    }

    /// <summary>All sales.</summary>
    public IEnumerable<SaleFacts> All => _sales.Values.Select(e => e.Facts);

    /// <summary>A sale; null where there is none.</summary>
    public SaleFacts? Find(string id) => _sales.TryGetValue(id, out var entry) ? entry.Facts : null;

    /// <summary>Long-polls for sales changed since a version.</summary>
    public Task<SalesNews> NewsAsync(long after, TimeSpan patience, CancellationToken stop)
    {
        lock (_gate)
        {
            // A future version means that the clock was set back across a restart.
            after = after > _version ? 0 : after;
        }

        return _changed.WhenAsync(() => NewsAfter(after), news => news.Version > after, patience, stop);
    }

    /// <summary>Waits until a sale meets a condition.</summary>
    public Task<SaleFacts> WhenAsync(string id, Func<SaleFacts, bool> isSo, CancellationToken stop) =>
        _changed.WhenAsync(() => Find(id)!, isSo, Timeout.InfiniteTimeSpan, stop);

    /// <summary>Adds a sale.</summary>
    /// <returns>False if it already exists.</returns>
    public bool Add(SaleFacts facts)
    {
        Directory.CreateDirectory(Path.Combine(_folder, facts.Id));
        var entry = new Entry(facts, 0);
        lock (entry)
        {
            if (!_sales.TryAdd(facts.Id, entry))
            {
                return false;
            }

            Keep(entry, facts);
        }

        return true;
    }

    /// <summary>Changes a sale.</summary>
    /// <exception cref="InvalidDataException">The callback rejected the change.</exception>
    public SaleFacts Change(string id, Func<SaleFacts, SaleFacts> change)
    {
        var entry = _sales[id];
        lock (entry)
        {
            var changed = change(entry.Facts);
            if (changed != entry.Facts)
            {
                Keep(entry, changed);
            }

            return changed;
        }
    }

    /// <summary>The aggregator's checkpoint; null before training starts.</summary>
    public SaleProgress? ProgressOf(string id) =>
        Path.Combine(_folder, id, ProgressFile) is var path && File.Exists(path) ? Read(path, MarketplaceJson.Default.SaleProgress) : null;

    public void KeepProgress(string id, SaleProgress progress) =>
        Write(Path.Combine(_folder, id, ProgressFile), progress, MarketplaceJson.Default.SaleProgress);

    private static T Read<T>(string path, System.Text.Json.Serialization.Metadata.JsonTypeInfo<T> form)
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(path), form)!;
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"{path} is damaged: {e.Message} Restore the market's folder from a backup.", e);
        }
    }

    private static void Write<T>(string path, T content, System.Text.Json.Serialization.Metadata.JsonTypeInfo<T> form) =>
        DurableFile.Write(path, file => JsonSerializer.Serialize(file, content, form));

    private SalesNews NewsAfter(long after)
    {
        lock (_gate)
        {
            if (_version <= after)
            {
                return new SalesNews(_version, [], _started);
            }

            var changed = _sales.Values.Where(e => e.Version > after).OrderBy(e => e.Version);
            return new SalesNews(_version, [.. changed.Select(e => e.Facts)], _started);
        }
    }

    private void Keep(Entry entry, SaleFacts facts)
    {
        Write(Path.Combine(_folder, facts.Id, FactsFile), facts, MarketplaceJson.Default.SaleFacts);
        lock (_gate)
        {
            entry.Facts = facts;
            entry.Version = ++_version;
        }

        _changed.Ring();
    }

    private sealed class Entry(SaleFacts facts, long version)
    {
        public SaleFacts Facts { get; set; } = facts;

        public long Version { get; set; } = version;
    }
}
