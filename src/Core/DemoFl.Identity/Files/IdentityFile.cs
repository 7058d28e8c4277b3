using System.Text;
using DemoFl.Storage;

namespace DemoFl.Identity;

/// <summary>Reading and writing small files: bounded reads, atomic writes, owner-only modes.</summary>
internal static class IdentityFile
{
    public const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    public const UnixFileMode Everyone = OwnerOnly | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private const UnixFileMode OthersAccess =
        UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    /// <summary>Reads a whole file of at most <paramref name="maxSize"/> bytes.</summary>
    /// <param name="path">The file.</param>
    /// <param name="maxSize">The size limit, in bytes.</param>
    /// <param name="secret">Refuse the file when its group or everybody may read or write it (Unix).</param>
    public static byte[] Read(string path, int maxSize, bool secret = false)
    {
        try
        {
            using var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete);
            if (secret && !OperatingSystem.IsWindows() && (File.GetUnixFileMode(stream.SafeFileHandle) & OthersAccess) != 0)
            {
                throw new IdentityFileException(path, $"holds a secret that other users can read or change. Run: chmod 600 '{path}'");
            }

            if (stream.Length > maxSize)
            {
                throw new IdentityFileException(path, $"has {stream.Length} bytes; at most {maxSize} are expected. Is it the right file?");
            }

            byte[] content = new byte[stream.Length];
            stream.ReadExactly(content);
            return content;
        }
        catch (Exception cause) when (cause is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new IdentityFileException(path, "does not exist. Check the path.", cause);
        }
        catch (Exception cause) when (IsDenial(cause))
        {
            throw new IdentityFileException(path, $"cannot be read: {cause.Message}", cause);
        }
    }

    /// <summary>The same as text: UTF-8, or what the mark at its beginning says, as editors and shells on Windows write it.</summary>
    public static string ReadText(string path, int maxSize, bool secret = false)
    {
        using var reader = new StreamReader(new MemoryStream(Read(path, maxSize, secret)), Encoding.UTF8, detectEncodingFromByteOrderMarks: true);
        return reader.ReadToEnd();
    }

    /// <summary>
    /// Writes a file so that a reader, or a restart after a crash, sees the whole new content or what was there before.
    /// Missing folders are created.
    /// </summary>
    /// <returns>False, with nothing changed, when the file exists and <paramref name="overwrite"/> is false.</returns>
    public static bool Write(string path, byte[] content, UnixFileMode mode, bool overwrite)
    {
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
            DurableFile.WriteShared(path, file => file.Write(content), mode, overwrite);
            return true;
        }
        catch (IOException) when (!overwrite && File.Exists(path))
        {
            return false;
        }
        catch (Exception cause) when (IsDenial(cause))
        {
            throw new IdentityFileException(path, $"cannot be written: {cause.Message}", cause);
        }
    }

    /// <summary>
    /// Makes a process's own secret private again if it has mode 0660, which Kubernetes gives it when a pod's <c>fsGroup</c> changes.
    /// The file is written anew, because the pod's user may have changed too.
    /// </summary>
    public static void RestrictAfterGroupChange(string path)
    {
        const UnixFileMode Shared = OwnerOnly | UnixFileMode.GroupRead | UnixFileMode.GroupWrite;
        try
        {
            if (!OperatingSystem.IsWindows() && File.GetUnixFileMode(path) == Shared)
            {
                using var secret = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 0);
                DurableFile.WriteShared(Links.TargetOf(path), secret.CopyTo, OwnerOnly);
                string text = $"{path} was open to its group, and is private again. Replace it if other users are in that group.";
                DiagnosticSink.Report(ServerCodes.SecretRestricted.Of(path, text));
            }
        }
        catch (Exception cause) when (IsDenial(cause))
        {
            // Reading the file then refuses it, with the remedy.
        }
    }

    private static bool IsDenial(Exception cause) => cause is IOException and not IdentityFileException or UnauthorizedAccessException;
}
