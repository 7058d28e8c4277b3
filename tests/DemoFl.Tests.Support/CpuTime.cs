using System.Globalization;

namespace DemoFl.Tests;

/// <summary>User and system CPU seconds, as Linux counts them in /proc. They are zero on other systems.</summary>
internal readonly record struct CpuTime(double User, double System)
{
    private const double TicksPerSecond = 100;

    private static readonly Lock Gate = new();
    private static CpuTime _ofOrphans;

    public static CpuTime operator +(CpuTime left, CpuTime right) => new(left.User + right.User, left.System + right.System);

    public static CpuTime operator -(CpuTime left, CpuTime right) => new(left.User - right.User, left.System - right.System);

    public static CpuTime operator /(CpuTime time, int shares) => new(time.User / shares, time.System / shares);

    /// <summary>The time of this process and of its descendants that have ended.</summary>
    public static CpuTime Spent()
    {
        lock (Gate)
        {
            return _ofOrphans + (Read("/proc/self")?.Time ?? default);
        }
    }

    /// <summary>Call it before killing a process tree: its root dies first, and so never collects the time of its descendants.</summary>
    public static void CountDescendants(int root)
    {
        var time = Below(root);
        lock (Gate)
        {
            _ofOrphans += time;
        }
    }

    /// <summary>The time of a process's running descendants, and of those that they have waited for.</summary>
    public static CpuTime Below(int root)
    {
        string[] folders = OperatingSystem.IsLinux() ? Directory.GetDirectories("/proc") : [];
        var numbered = folders.Where(folder => char.IsAsciiDigit(Path.GetFileName(folder)[0]));
        var children = numbered.Select(Read).OfType<Stat>().ToLookup(process => process.Parent);
        return SumBelow(root, children);
    }

    private static CpuTime SumBelow(int parent, ILookup<int, Stat> children)
    {
        CpuTime sum = default;
        foreach (var child in children[parent])
        {
            sum += child.Time + SumBelow(child.Id, children);
        }

        return sum;
    }

    private static Stat? Read(string folder)
    {
        string line;
        try
        {
            line = File.ReadAllText(Path.Combine(folder, "stat"));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The process has ended, or this is not Linux.
            return null;
        }

        // The second field is the program's name in parentheses, which may contain spaces. The numbers are those of proc_pid_stat(5).
        string[] fromThird = line[(line.LastIndexOf(')') + 2)..].Split(' ');
        int Field(int number) => int.Parse(fromThird[number - 3], CultureInfo.InvariantCulture);

        int id = int.Parse(line.Split(' ')[0], CultureInfo.InvariantCulture);
        double user = (Field(14) + Field(16)) / TicksPerSecond;
        double system = (Field(15) + Field(17)) / TicksPerSecond;
        return new Stat(id, Parent: Field(4), new CpuTime(user, system));
    }

    private sealed record Stat(int Id, int Parent, CpuTime Time);
}
