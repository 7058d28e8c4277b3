using System.Reflection;
using Xunit.v3;

namespace DemoFl.Tests;

/// <summary>
/// Writes the process's CPU time by test class into the folder that DEMOFL_CPU_FOLDER names. Classes that run side by side get equal
/// shares of that time, so only the total is exact. Directory.Build.props makes it a fixture of every test assembly.
/// </summary>
public sealed class CpuMeter : INotifyTestClassLifecycle, IDisposable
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

    public void OnTestClassStarting(IXunitTestClass testClass)
    {
        lock (_gate)
        {
            ChargeRunningClasses();
            _running.Add(testClass.TestClassName);
        }
    }

    public void OnTestClassFinished(IXunitTestClass testClass)
    {
        lock (_gate)
        {
            ChargeRunningClasses();
            _running.Remove(testClass.TestClassName);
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
