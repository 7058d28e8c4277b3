namespace DemoFl.Relay.Cluster;

/// <summary>Chooses a server's advice to its operator, and logs or reports it when its text or code changes.</summary>
internal sealed class AdviceLog(TimeProvider clock, Action<string> log, Action<Diagnostic> report)
{
    /// <summary>Applies to a whole membership change, since a new server that keeps crashing alternates between two short steps.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private long _settledAt = clock.GetTimestamp();
    private DiagnosticCode? _code;

    public string? Text { get; private set; }

    /// <param name="problem">The reason that a server list is not followed, or null.</param>
    /// <param name="step">The current step of a membership change, or null.</param>
    public void Update(string? problem, string? step)
    {
        string? text = problem ?? step;
        if (step is null)
        {
            _settledAt = clock.GetTimestamp();
        }

        var code = CodeOf(problem, step);
        if (text is not null && (text != Text || code != _code))
        {
            if (code is null)
            {
                log(text);
            }
            else
            {
                report(code.Of(text));
            }
        }

        Text = text;
        _code = code;
    }

    /// <summary>Null for the ordinary progress of a membership change.</summary>
    private DiagnosticCode? CodeOf(string? problem, string? step)
    {
        if (problem is not null)
        {
            return ServerCodes.ListNotFollowed;
        }

        return clock.GetElapsedTime(_settledAt) < Patience ? null : ServerCodes.MembershipStalled;
    }
}
