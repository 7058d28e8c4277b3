using System.Globalization;

namespace DemoFl.JobCode;

/// <summary>
/// Compares a process and its descendants with a runtime's limits. A node without privileges has no control group to give them, and a
/// resource limit would count each process alone, with all the memory that it has only reserved. Not thread-safe.
/// </summary>
/// <param name="limits">The limits.</param>
/// <param name="folders">The node's folders that the code can write to.</param>
/// <param name="temporary">The one of them that holds its temporary files; null if a file system bounds those.</param>
/// <param name="adopter">A process above the code that adopts its orphans, and all of whose descendants count; or null.</param>
internal sealed class LimitWatch(CodeLimits limits, IReadOnlyList<string> folders, string? temporary = null, int? adopter = null)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>A folder may have many files.</summary>
    private const int LooksPerFolderLook = 5;

    private static readonly EnumerationOptions AllFiles = new()
    {
        RecurseSubdirectories = true,
        AttributesToSkip = FileAttributes.ReparsePoint,
    };

    private int _looks;

    /// <summary>Whether this kernel lists a process's children.</summary>
    public static bool SeesProcesses => File.Exists("/proc/thread-self/children");

    /// <summary>Null if there is no limit.</summary>
    public static LimitWatch? For(CodeLimits limits, IReadOnlyList<string> folders, string? temporary = null, int? adopter = null) =>
        limits == new CodeLimits() ? null : new(limits, folders, temporary, adopter);

    public static string OfMemory(long limit) => $"the code has exceeded its runtime's limit of {Bytes.Show(limit)} of memory";

    public static string OfScratch(long limit) => $"the code has exceeded its runtime's limit of {Bytes.Show(limit)} of scratch space";

    /// <summary>The limit that the code exceeds now, in words; or null.</summary>
    public string? Breach(int root)
    {
        var tree = limits is { Memory: null, Processes: null } ? [] : TreeOf(adopter ?? root);
        tree.RemoveAll(process => process.Id == $"{adopter}");
        if (tree.Sum(process => process.Threads) > limits.Processes)
        {
            return $"the code has exceeded its runtime's limit of {limits.Processes} processes and threads";
        }

        // The quick sum counts a page once for each forked process that shares it.
        if (limits.Memory is { } memory && tree.Sum(ResidentBytes) > memory && tree.Sum(ProportionalBytes) > memory)
        {
            return OfMemory(memory);
        }

        _looks++;
        if (_looks % LooksPerFolderLook != 0)
        {
            return null;
        }

        if (limits.Scratch is { } scratch && folders.Sum(BytesIn) > scratch)
        {
            return OfScratch(scratch);
        }

        if (limits.Temporary is { } size && temporary is not null && BytesIn(temporary) > size)
        {
            return $"the code's temporary files have exceeded its runtime's limit of {Bytes.Show(size)} of memory";
        }

        return null;
    }

    private static List<Member> TreeOf(int root)
    {
        List<Member> tree = [];
        var pending = new Stack<string>([$"{root}"]);
        while (pending.TryPop(out string? id))
        {
            string[] threads = OrEmpty(() => Directory.GetDirectories($"/proc/{id}/task"));
            tree.Add(new Member(id, threads.Length));
            var lists = threads.SelectMany(thread => OrEmpty(() => File.ReadAllLines($"{thread}/children")));
            foreach (string child in lists.SelectMany(list => list.Split(' ', StringSplitOptions.RemoveEmptyEntries)))
            {
                pending.Push(child);
            }
        }

        return tree;
    }

    private static long ResidentBytes(Member process) => SumOf($"/proc/{process.Id}/status", ["RssAnon:", "RssShmem:", "VmSwap:"]) ?? 0;

    private static long ProportionalBytes(Member process) =>
        SumOf($"/proc/{process.Id}/smaps_rollup", ["Pss_Anon:", "Pss_Shmem:", "SwapPss:"]) ?? ResidentBytes(process);

    /// <summary>The sum of these fields, each of which is in KiB; null if the file lacks one.</summary>
    private static long? SumOf(string path, string[] names)
    {
        var lines = OrEmpty(() => File.ReadAllLines(path)).Select(line => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries));
        string[][] fields = [.. lines.Where(words => words is [var name, _, "kB"] && names.Contains(name))];
        return fields.Length == names.Length ? 1024 * fields.Sum(words => long.Parse(words[1], CultureInfo.InvariantCulture)) : null;
    }

    private static long BytesIn(string folder) =>
        OrEmpty(() => new DirectoryInfo(folder).EnumerateFiles("*", AllFiles).Select(file => file.Length).ToArray()).Sum();

    private static T[] OrEmpty<T>(Func<T[]> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The process or the file has just gone, and the next look sees the rest.
            return [];
        }
    }

    private sealed record Member(string Id, int Threads);
}
