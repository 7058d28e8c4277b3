using System.Collections.Concurrent;
using Xunit.v3;

namespace DemoFl.Tests;

/// <summary>
/// Names a test that hangs and ends the process, which would otherwise use up CI's time. The long sweeps of scripts/differential have
/// no such limit: only scripts/test sets DEMOFL_HANG_MINUTES. Directory.Build.props makes it a fixture of every test assembly.
/// </summary>
public sealed class HangWatch : INotifyTestLifecycle
{
    private readonly ConcurrentDictionary<IXunitTest, Timer> _alarms = [];

    private readonly TimeSpan _limit = int.TryParse(Environment.GetEnvironmentVariable("DEMOFL_HANG_MINUTES"), out int minutes)
        ? TimeSpan.FromMinutes(minutes)
        : Timeout.InfiniteTimeSpan;

    public void OnTestStarting(IXunitTest test) => _alarms[test] = new Timer(_ => End(test), null, _limit, Timeout.InfiniteTimeSpan);

    public void OnTestFinished(IXunitTest test)
    {
        if (_alarms.TryRemove(test, out var alarm))
        {
            alarm.Dispose();
        }
    }

    private void End(IXunitTest test) => Environment.FailFast($"{test.TestDisplayName} has not ended after {_limit.TotalMinutes} minutes.");
}
