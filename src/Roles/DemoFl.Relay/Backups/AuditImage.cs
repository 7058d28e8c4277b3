using DemoFl.Coordinator.Storage;

namespace DemoFl.Relay.Backups;

/// <summary>A server's audit log in a backup. It is copied as found, since a broken hash chain is evidence.</summary>
internal static class AuditImage
{
    /// <summary>Oldest first.</summary>
    public static readonly string[] Names = ["audit.1.jsonl", RunFiles.Audit];

    /// <summary>Reads the log, which a server may append to and rotate meanwhile.</summary>
    public static ImageEntry[] Take(string folder)
    {
        while (true)
        {
            var rotated = File.GetLastWriteTimeUtc(Path.Combine(folder, Names[0]));
            ImageEntry[] entries = [.. Names.Select(name => Read(folder, name)).Where(entry => entry.Content.Length > 0)];
            if (rotated == File.GetLastWriteTimeUtc(Path.Combine(folder, Names[0])))
            {
                return entries;
            }
        }
    }

    private static ImageEntry Read(string folder, string name)
    {
        using var content = new MemoryStream();
        try
        {
            using var file = JobFolder.OpenRead(Path.Combine(folder, name));
            file.CopyTo(content);
        }
        catch (FileNotFoundException)
        {
            // Nothing has been logged since the start or the last rotation.
        }

        return new ImageEntry(name, content.ToArray());
    }
}
