using System.Text;
using DemoFl.Coordinator.Storage;
using DemoFl.Storage;

namespace DemoFl.Relay.Backups;

/// <summary>
/// Fills a folder completely or not at all. The folder may be a mount point, so files are staged inside it and then renamed. Meanwhile it
/// has a marker, which keeps servers out, locks out a second restore, and lists the renamed entries for the restore after a killed one.
/// </summary>
internal static class RestoreTarget
{
    private const string Marker = "restore-incomplete";
    private const string Staging = Marker + ".files";

    /// <exception cref="IOException">A restore into the folder is under way or was killed.</exception>
    public static void RequireComplete(string folder)
    {
        if (File.Exists(Path.Combine(folder, Marker)))
        {
            throw new IOException($"The restore into {folder} is incomplete. Run `demofl backup restore` again, with the same folder.");
        }
    }

    /// <exception cref="IOException">The folder has more than a new volume or a killed restore leaves.</exception>
    public static void RequireEmpty(string folder)
    {
        string marker = Path.Combine(folder, Marker);
        string[] leftovers = File.Exists(marker) ? [Marker, Staging, .. File.ReadAllLines(marker)] : [];
        string[] tolerated = [PrivateFolder.LostAndFound, .. leftovers];
        bool hasOtherEntries = Directory.Exists(folder) && NamesIn(folder).Except(tolerated).Any();
        if (File.Exists(folder) || hasOtherEntries)
        {
            throw new IOException($"{folder} is not an empty folder, and nothing is overwritten. Name a new one.");
        }
    }

    /// <param name="folder">The destination.</param>
    /// <param name="fill">Writes durable files into the folder that it is given.</param>
    public static T Fill<T>(string folder, Func<string, T> fill)
    {
        RequireEmpty(folder);
        DurableFile.SyncDirectory(PrivateFolder.Create(folder).Parent?.FullName ?? folder);
        string staging = Path.Combine(folder, Staging);
        using var marker = new FileStream(Path.Combine(folder, Marker), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        T result;
        try
        {
            DurableFile.SyncDirectory(folder);
            Undo(folder, marker);
            result = fill(Directory.CreateDirectory(staging).FullName);
            Array.ForEach(Directory.GetDirectories(staging, "*", SearchOption.AllDirectories), DurableFile.SyncDirectory);
            string[] names = [.. NamesIn(staging).OrderBy(name => name is RunFiles.Journal or ServiceBackup.Jobs)];
            marker.Write(Encoding.UTF8.GetBytes(string.Concat(names.Select(name => name + "\n"))));
            marker.Flush(flushToDisk: true);
            foreach (string name in names)
            {
                FileRename.MoveFolder(Path.Combine(staging, name), Path.Combine(folder, name));
            }

            Directory.Delete(staging);
        }
        catch
        {
            Undo(folder, marker);
            Unmark(folder, marker);
            throw;
        }

        Unmark(folder, marker);
        return result;
    }

    private static string[] NamesIn(string folder) => [.. Directory.GetFileSystemEntries(folder).Select(path => Path.GetFileName(path))];

    private static void Undo(string folder, FileStream marker)
    {
        marker.Position = 0;
        using var reader = new StreamReader(marker, leaveOpen: true);
        foreach (string name in NamesIn(folder).Intersect([Staging, .. reader.ReadToEnd().Split('\n')]))
        {
            string path = Path.Combine(folder, name);
            if (Directory.Exists(path))
            {
                Directory.Delete(path, recursive: true);
            }
            else
            {
                File.Delete(path);
            }
        }

        marker.SetLength(0);
    }

    private static void Unmark(string folder, FileStream marker)
    {
        DurableFile.SyncDirectory(folder);
        marker.Dispose();
        File.Delete(marker.Name);
        DurableFile.SyncDirectory(folder);
    }
}
