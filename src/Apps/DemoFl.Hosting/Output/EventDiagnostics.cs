using DemoFl.Coordinator.Events;

namespace DemoFl.Hosting.Output;

/// <summary>Takes a job's diagnostics from its events into the sink of the host that follows the job.</summary>
internal static class EventDiagnostics
{
    /// <summary>The diagnostics of a query's result, or the one that another event is.</summary>
    public static Diagnostic[] Of(RunLine happened)
    {
        if (happened is RunLine.Opaque result)
        {
            return DiagnosticJson.ListIn(result.Fields);
        }

        return RunLine.DiagnosticOf(happened) is { } diagnostic ? [diagnostic] : [];
    }

    /// <summary>Records an event's diagnostics. Returns false if its text is hidden, as that of a repeat or an ignored code.</summary>
    public static bool Admit(RunLine happened)
    {
        WithdrawOutdated(happened);
        bool isShown = true;
        foreach (var diagnostic in Of(happened))
        {
            isShown &= DiagnosticSink.Admit(diagnostic);
        }

        return isShown;
    }

    /// <summary>A job's log also has its earlier attempts.</summary>
    public static void WithdrawOutdated(RunLine happened)
    {
        if (happened is RunLine.Finished { Succeeded: true } or RunLine.JobFinished { Succeeded: true })
        {
            DiagnosticSink.Current?.Withdraw(TrainingCodes.FitInterrupted);
        }
    }
}
