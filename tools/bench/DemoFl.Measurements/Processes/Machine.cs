using System.Diagnostics;
using System.Globalization;
using System.Runtime;

namespace DemoFl.Measurements.Processes;

/// <summary>Process memory in bytes, and machine load.</summary>
internal static class Machine
{
    /// <summary>Peak resident memory since <see cref="ForgetPeak"/>, garbage included.</summary>
    public static long PeakMemory => Process.GetCurrentProcess().PeakWorkingSet64;

    /// <summary>The one-minute load average; null except on Linux.</summary>
    public static double? LoadAverage() =>
        OperatingSystem.IsLinux() ? double.Parse(File.ReadAllText("/proc/loadavg").Split(' ')[0], CultureInfo.InvariantCulture) : null;

    /// <summary>Resident memory after a full garbage collection.</summary>
    public static long SettledMemory()
    {
        for (int i = 0; i < 2; i++)
        {
            GCSettings.LargeObjectHeapCompactionMode = GCLargeObjectHeapCompactionMode.CompactOnce;
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            GC.WaitForPendingFinalizers();
        }

        return Environment.WorkingSet;
    }

    /// <summary>Resets the peak to the current resident size (proc(5), clear_refs). Linux only.</summary>
    public static void ForgetPeak() => File.WriteAllText("/proc/self/clear_refs", "5");
}
