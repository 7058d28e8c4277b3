using System.Diagnostics;
using System.IO.Enumeration;

namespace DemoFl.JobCode;

/// <summary>Measures and deletes a folder that code has written to, without following a link or opening a file in it.</summary>
internal static class UntrustedFolder
{
    /// <summary>The least that an entry counts, so that a quota also bounds their number.</summary>
    private const long EntryBytes = 4096;

    private const string Remove = "/bin/rm";
    private const string ChangeMode = "/bin/chmod";

    private static readonly EnumerationOptions Everything = new()
    {
        RecurseSubdirectories = true,
        AttributesToSkip = FileAttributes.None,
        IgnoreInaccessible = false,
    };

    /// <summary>The bytes in a folder; null if the code has made a part of it unreadable.</summary>
    public static long? SizeOf(string folder)
    {
        try
        {
            var sizes = new FileSystemEnumerable<long>(folder, SizeOf, Everything) { ShouldRecursePredicate = IsNoLink };
            return sizes.Aggregate(0L, (sum, size) => long.CreateSaturating((Int128)sum + size));
        }
        catch (DirectoryNotFoundException)
        {
            return 0;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }

        static long SizeOf(ref FileSystemEntry entry) => IsNoLink(ref entry) ? Math.Max(entry.Length, EntryBytes) : EntryBytes;
    }

    /// <summary>
    /// The program rm works with descriptors of folders. .NET works with paths, so code that still runs could swap a folder for a link
    /// between two of its steps. It also cannot delete a name that is not UTF-8.
    /// </summary>
    /// <exception cref="IOException">Something is left.</exception>
    public static void Delete(string folder)
    {
        if (!File.Exists(Remove))
        {
            Directory.Delete(folder, recursive: true);
            return;
        }

        string path = Path.GetFullPath(folder);
        Run(Remove, "-rf", path);
        if (Directory.Exists(path))
        {
            // The code has taken the permissions off a folder of its own.
            Run(ChangeMode, "-R", "u+rwX", path);
            Run(Remove, "-rf", path);
        }

        if (Directory.Exists(path))
        {
            throw new IOException($"Some files in {path} cannot be deleted. Delete that folder as the node's user or as root.");
        }
    }

    private static bool IsNoLink(ref FileSystemEntry entry) => !entry.Attributes.HasFlag(FileAttributes.ReparsePoint);

    /// <summary>Its complaints are dropped, because the names in them may be patients' data.</summary>
    private static void Run(string program, params string[] arguments)
    {
        var start = StartInfo.Of(program, arguments);
        start.RedirectStandardError = true;
        using var process = Process.Start(start)!;
        process.StandardError.BaseStream.CopyTo(Stream.Null);
        process.WaitForExit();
    }
}
