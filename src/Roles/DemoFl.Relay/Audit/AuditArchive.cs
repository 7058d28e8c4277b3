using System.Globalization;
using DemoFl.Storage;

namespace DemoFl.Relay.Audit;

/// <summary>The audit log's older files. Their number is bounded, because strangers cause lines and must not fill the disk.</summary>
internal sealed class AuditArchive(string runFolder)
{
    public const string Name = "audit-archive";
    public const int MaxFiles = 16;

    private readonly string _folder = Path.Combine(runFolder, Name);

    /// <summary>A warning once the archive is half full; otherwise null.</summary>
    public Diagnostic? Warning =>
        Numbers().Length is >= MaxFiles / 2 and var count
            ? ServerCodes.AuditArchiveFilling.Of(
                $"{Name} in the server's folder has {count} files, and keeps only the last {MaxFiles}; move them elsewhere."
            )
            : null;

    /// <summary>Moves a file into the archive, if it exists. Its name is the time of its last line, in Unix seconds.</summary>
    public void Take(string path)
    {
        if (!File.Exists(path))
        {
            return;
        }

        Directory.CreateDirectory(_folder);
        long written = new DateTimeOffset(File.GetLastWriteTimeUtc(path)).ToUnixTimeSeconds();
        FileRename.Move(path, PathOf(Math.Max(written, Numbers().LastOrDefault() + 1)), overwrite: false);
        foreach (long number in Numbers().SkipLast(MaxFiles))
        {
            File.Delete(PathOf(number));
        }
    }

    private static long NumberOf(string path) =>
        long.TryParse(Path.GetFileNameWithoutExtension(path), CultureInfo.InvariantCulture, out long number) ? number : 0;

    private string PathOf(long number) => Path.Combine(_folder, $"{number}.jsonl");

    private long[] Numbers()
    {
        if (!Directory.Exists(_folder))
        {
            return [];
        }

        var numbers = Directory.GetFiles(_folder, "*.jsonl").Select(NumberOf);
        return [.. numbers.Where(number => number > 0).Order()];
    }
}
