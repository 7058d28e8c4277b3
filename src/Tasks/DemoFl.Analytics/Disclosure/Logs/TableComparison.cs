using System.Text.Json;
using DemoFl.Analytics.Plans;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Analytics.Disclosure;

/// <summary>Compares one version of a dataset with others, by the sketches beside their disclosure logs. Not thread-safe.</summary>
/// <param name="file">The dataset's path, which is no link.</param>
/// <param name="open">Opens it; null if it is no table.</param>
internal sealed class TableComparison(string file, Func<TableReader>? open)
{
    private TableSketch? _sketch;

    public string Version { get; } = VersionOf(file);

    /// <summary>The newest sketch beside a log; null if there is none.</summary>
    public static TableSketch? StoredAt(DisclosureLogPlace place)
    {
        string[] paths = [TableSketch.PathOf(place.Beside), TableSketch.PathOf(place.InState)];
        return Try(() => JsonLines.ReadWhole(paths.MaxBy(File.GetLastWriteTimeUtc)!, DatasetJson.Default.TableSketch));
    }

    /// <summary>Reads a table that has no stored sketch; null if it cannot be read.</summary>
    public static TableSketch? SketchOf(string path) => new TableComparison(path, () => TableReader.Open(path)).Read(like: null);

    /// <summary>Brings the sketch beside the dataset's own log up to date.</summary>
    public void Store(string log)
    {
        var stored = Try(() => JsonLines.ReadWhole(TableSketch.PathOf(log), DatasetJson.Default.TableSketch));
        _sketch ??= stored?.Version == Version ? stored : Read(like: null);
        if (_sketch is not null && stored?.Version != Version)
        {
            using var fileLock = OwnerBook.AcquireLock(log);
            byte[] json = JsonSerializer.SerializeToUtf8Bytes(_sketch, DatasetJson.Default.TableSketch);
            JsonLines.Replace(TableSketch.PathOf(log), json, isShared: false);
        }
    }

    /// <summary>Whether the dataset is a table that could not be read so far.</summary>
    public bool IsUnread => _sketch is null && CanRead;

    /// <summary>A pipe has no length, and can be read only once.</summary>
    private bool CanRead => open is not null && (new FileInfo(file) is { Exists: true, Length: > 0 } || Directory.Exists(file));

    public bool Overlaps(TableSketch other)
    {
        _sketch ??= Read(like: null);
        if (_sketch is null)
        {
            return false;
        }

        if (_sketch.Overlaps(other))
        {
            return true;
        }

        // A table with other columns has other projections, so this one is read again with those.
        return _sketch.LacksSamplesOf(other) && Read(like: other)?.Overlaps(other) == true;
    }

    public static string VersionOf(string path) =>
        $"{path} {File.GetLastWriteTimeUtc(path).Ticks} {(File.Exists(path) ? new FileInfo(path).Length : 0)}";

    private TableSketch? Read(TableSketch? like) =>
        Try(() =>
        {
            using var table = CanRead ? open!() : null;
            return table is null ? null : TableSketch.Of(table, Version, like);
        });

    /// <summary>The job reports its own table's faults, and those of another table must not stop it.</summary>
    private static TableSketch? Try(Func<TableSketch?> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (TableVersion.IsUnreadable(e))
        {
            return null;
        }
    }
}
