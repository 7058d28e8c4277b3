namespace DemoFl.Hosting;

/// <summary>What the process's exit says; documented in the help.</summary>
internal static class ExitCode
{
    /// <summary>Done.</summary>
    public const int Success = 0;

    /// <summary>The run failed, and says why.</summary>
    public const int Failed = 1;

    /// <summary>A command line, file or value is wrong.</summary>
    public const int Usage = 2;

    /// <summary>The other side, or this node's policy, does not admit it.</summary>
    public const int Refused = 3;

    /// <summary>The server does not answer.</summary>
    public const int Unreachable = 4;

    /// <summary>Not now: a port is in use, a certificate out of its time, a clock off. The same command works once that has passed.</summary>
    public const int NotNow = 5;

    /// <summary>Done, with a warning, under <c>--fail-on-warning</c>.</summary>
    public const int Warned = 6;

    /// <summary>A person interrupted; the run can be resumed.</summary>
    public const int Interrupted = 130;
}
