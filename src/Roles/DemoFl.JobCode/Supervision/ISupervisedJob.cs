using DemoFl.Node.Standby;

namespace DemoFl.JobCode;

/// <summary>
/// One job's code at one party, as the <see cref="CodeSupervisor"/> sees it. Disposal ends its processes, and waits for that.
/// </summary>
internal interface ISupervisedJob : IAsyncDisposable
{
    /// <summary>An announcement of the job.</summary>
    JobOffer Offer { get; }

    CodePermit Permit { get; }

    /// <summary>Null if the job has no code.</summary>
    PackageCheck? Packages { get; }

    /// <summary>Whether a process or a computation is starting or running.</summary>
    bool IsRunning { get; }

    /// <summary>Tells <see cref="ICodeRuntime.IsQueued"/> of its process; null if its runtime has no scheduler.</summary>
    Func<bool>? IsQueued => null;

    /// <summary>Ends them without waiting. The job stays open, and starts again if its permit holds again.</summary>
    void Halt();
}
