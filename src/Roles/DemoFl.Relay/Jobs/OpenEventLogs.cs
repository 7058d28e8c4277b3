namespace DemoFl.Relay.Jobs;

/// <summary>Keeps a job's event log open from its first turn to its end, so that it is also watched between turns. Thread-safe.</summary>
internal sealed class OpenEventLogs
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, JobEventLog> _logs = [];

    /// <summary>The log in a job's folder, which stays open.</summary>
    public JobEventLog In(string folder)
    {
        lock (_gate)
        {
            if (!_logs.TryGetValue(folder, out var log))
            {
                log = new JobEventLog(folder);
                _logs.Add(folder, log);
            }

            return log;
        }
    }

    public void Close(string folder)
    {
        lock (_gate)
        {
            _logs.Remove(folder, out var log);
            log?.Dispose();
        }
    }

    public void CloseAll()
    {
        lock (_gate)
        {
            Array.ForEach([.. _logs.Keys], Close);
        }
    }
}
