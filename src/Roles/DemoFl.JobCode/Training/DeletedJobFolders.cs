using System.Globalization;

namespace DemoFl.JobCode;

/// <summary>
/// Removes the folders of the jobs that their server has deleted or lost. They are kept for a while, because a new job may continue such
/// a job's model with its local tensors, and a server may be restored.
/// </summary>
internal static class DeletedJobFolders
{
    /// <summary>The most that all such folders of one dataset may take, once they have been marked for <see cref="MinAge"/>.</summary>
    public const long MaxBytes = 1L << 30;

    /// <summary>A file with the job's number.</summary>
    private const string NumberName = "job";

    /// <summary>An empty file, whose time is when the node learnt that the job is gone.</summary>
    private const string GoneName = "gone";

    /// <summary>A server may lack a job only for a while, as when it was started on the wrong folder or is catching up.</summary>
    public static readonly TimeSpan MinAge = TimeSpan.FromDays(1);

    public static readonly TimeSpan MaxAge = TimeSpan.FromDays(7);

    /// <summary>The code may have left links, and folders that cannot be read.</summary>
    private static readonly EnumerationOptions OwnFiles = new()
    {
        RecurseSubdirectories = true,
        AttributesToSkip = FileAttributes.ReparsePoint,
    };

    /// <summary>Notes that a folder belongs to a job which exists.</summary>
    public static void Claim(string folder, uint job)
    {
        File.WriteAllText(Path.Combine(folder, NumberName), $"{job}");
        File.Delete(Path.Combine(folder, GoneName));
    }

    /// <summary>Marks the folders of the jobs that are gone, unmarks all others, and removes the marked ones beyond the limits.</summary>
    /// <param name="folders">One dataset's folders, with the most recently used first.</param>
    /// <param name="isGone">By job number, from the server's current notice.</param>
    /// <param name="now">The time.</param>
    public static void Sweep(IEnumerable<string> folders, Func<uint, bool> isGone, DateTimeOffset now)
    {
        long room = MaxBytes;
        foreach (string folder in folders)
        {
            string mark = Path.Combine(folder, GoneName);
            bool isMissing = NumberOf(folder) is > 0 and var job && isGone(job);
            if (isMissing != File.Exists(mark))
            {
                // The folder's own time says when it was last used.
                var used = Directory.GetLastWriteTimeUtc(folder);
                File.Delete(mark);
                if (isMissing)
                {
                    File.WriteAllText(mark, "");
                    File.SetLastWriteTimeUtc(mark, now.UtcDateTime);
                }

                Directory.SetLastWriteTimeUtc(folder, used);
            }

            var age = isMissing ? now.UtcDateTime - File.GetLastWriteTimeUtc(mark) : TimeSpan.Zero;
            if (age < MinAge)
            {
                continue;
            }

            long size = new DirectoryInfo(folder).EnumerateFiles("*", OwnFiles).Sum(file => file.Length);
            if (size > room || age >= MaxAge)
            {
                CodeJobFolder.Remove(folder);
            }
            else
            {
                room -= size;
            }
        }
    }

    /// <summary>0 for a job without a queue, and for a folder without the file.</summary>
    private static uint NumberOf(string folder)
    {
        string path = Path.Combine(folder, NumberName);
        return File.Exists(path) && uint.TryParse(File.ReadAllText(path), CultureInfo.InvariantCulture, out uint job) ? job : 0;
    }
}
