using System.Globalization;

namespace DemoFl.Cli.Commands;

/// <summary>A folder of backups that are named by their time in UTC. Other files in it are left alone.</summary>
/// <param name="folder">The folder, which need not exist yet.</param>
/// <param name="keep">The number of backups to keep, at least 1.</param>
internal sealed class BackupSeries(string folder, int keep)
{
    private const string NameFormat = "'demofl-'yyyyMMdd'-'HHmmss'-'fff'.tar'";

    /// <summary>The path of the new backup.</summary>
    public string Next { get; } = Path.Combine(folder, DateTime.UtcNow.ToString(NameFormat, CultureInfo.InvariantCulture));

    public bool IsEmpty => !Directory.Exists(folder) || !Directory.GetFiles(folder).Any(IsMember);

    /// <summary>Deletes the oldest backups, once the new one is complete. That one stays even if the clock was set back.</summary>
    public void Prune()
    {
        var earlier = Directory.GetFiles(folder).Where(path => path != Next && IsMember(path));
        foreach (string path in earlier.OrderDescending(StringComparer.Ordinal).Skip(keep - 1))
        {
            File.Delete(path);
        }
    }

    private static bool IsMember(string path) =>
        DateTime.TryParseExact(Path.GetFileName(path), NameFormat, CultureInfo.InvariantCulture, DateTimeStyles.None, out _);
}
