using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Cluster;

/// <summary>Chooses a server's advice to its operator, and logs it when its text or level changes.</summary>
internal sealed class AdviceLog(TimeProvider clock, Action<LogLevel, string> log)
{
    /// <summary>Applies to a whole membership change, since a new server that keeps crashing alternates between two short steps.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private long _settledAt = clock.GetTimestamp();
    private LogLevel _level;

    public string? Text { get; private set; }

    /// <param name="problem">The reason that a server list is not followed, or null.</param>
    /// <param name="step">The current step of a membership change, or null.</param>
    /// <param name="tokenWarning">A warning about the admin tokens, or null.</param>
    public void Update(string? problem, string? step, string? tokenWarning)
    {
        string? text = problem ?? step ?? tokenWarning;
        if (step is null)
        {
            _settledAt = clock.GetTimestamp();
        }

        bool isExpected = problem is null && step is not null && clock.GetElapsedTime(_settledAt) < Patience;
        var level = isExpected ? LogLevel.Information : LogLevel.Warning;
        if (text is not null && (text != Text || level != _level))
        {
            log(level, text);
        }

        Text = text;
        _level = level;
    }
}
