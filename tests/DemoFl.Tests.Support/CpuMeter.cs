using System.Reflection;
using Xunit.v3;

namespace DemoFl.Tests;

/// <summary>
/// Writes the process's CPU time by test class and tier into the folder that DEMOFL_CPU_FOLDER names. Classes that run side by side
/// get equal shares of that time, so only the total is exact. It is a fixture of every test assembly.
/// </summary>
public sealed class CpuMeter : INotifyTestMethodLifecycle, IDisposable
{
    private const string FolderVariable = "DEMOFL_CPU_FOLDER";
    private const string OutsideClasses = "(start, discovery and shared fixtures)";
    private const string StillRunning = "(processes that outlive the tests)";

    private readonly string? _folder = Environment.GetEnvironmentVariable(FolderVariable);
    private readonly Lock _gate = new();
    private readonly List<string> _running = [];
    private readonly Dictionary<string, CpuTime> _times = [];
    private CpuTime _charged;

    // A run of pytest that a test starts belongs to that test, and must not write a file of its own.
    public CpuMeter() => Environment.SetEnvironmentVariable(FolderVariable, null);

    public void OnTestMethodStarting(IXunitTestMethod testMethod)
    {
        lock (_gate)
        {
            ChargeRunningClasses();
            _running.Add(UnitOf(testMethod));
        }
    }

    public void OnTestMethodFinished(IXunitTestMethod testMethod)
    {
        lock (_gate)
        {
            ChargeRunningClasses();
            _running.Remove(UnitOf(testMethod));
        }
    }

    public void Dispose()
    {
        if (string.IsNullOrEmpty(_folder))
        {
            return;
        }

        ChargeRunningClasses();
        _times[StillRunning] = CpuTime.Below(Environment.ProcessId);
        string file = Path.Combine(_folder, $"{Assembly.GetEntryAssembly()!.GetName().Name}.tsv");
        File.WriteAllLines(file, _times.Select(part => $"{part.Key}\t{part.Value.User:F3}\t{part.Value.System:F3}"));
    }

    private static string UnitOf(IXunitTestMethod method)
    {
        var tiers = method.Traits.GetValueOrDefault("Tier") ?? [];
        string tier = Array.Find(["Journey", "Long", "Slow"], tiers.Contains) ?? "Quick";
        return $"{method.TestClass.TestClassName} {tier}";
    }

    private void ChargeRunningClasses()
    {
        var spent = CpuTime.Spent();
        List<string> payers = _running.Count > 0 ? _running : [OutsideClasses];
        var share = (spent - _charged) / payers.Count;
        foreach (string payer in payers)
        {
            _times[payer] = _times.GetValueOrDefault(payer) + share;
        }

        _charged = spent;
    }
}
