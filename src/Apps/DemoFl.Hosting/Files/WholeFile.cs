using DemoFl.Sites;
using DemoFl.Storage;

namespace DemoFl.Hosting;

/// <summary>
/// Files that a command makes: whole or not at all. One that is there is replaced once the new one is complete; missing folders are created. Nobody waits for the disk, as
/// for a <see cref="Storage.DurableFile"/>: after a crash the command makes it again.
/// </summary>
internal static class WholeFile
{
    /// <exception cref="CliException">Nothing can be written there; the message names <c>--out</c>.</exception>
    public static void Write(string path, Action<Stream> write)
    {
        if (Directory.Exists(path)) throw new CliException($"--out {path} is a folder. Name a file in it.");
        var folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        if (OptionFolder.Unwritable(folder) is { } unwritable) throw new CliException($"--out {path} cannot be used: {unwritable}");

        Directory.CreateDirectory(folder);
        var part = $"{path}.{Path.GetRandomFileName()}";
        try
        {
            using (var file = new FileStream(part, FileMode.CreateNew, FileAccess.Write)) write(file);
            FileRename.Move(part, path, overwrite: true);
        }
        finally
        {
            File.Delete(part);
        }
    }
}
