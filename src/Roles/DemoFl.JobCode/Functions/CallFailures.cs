using DemoFl.Rounds.Functions;

namespace DemoFl.JobCode;

/// <summary>Reports a job's failed calls. The owner is warned once of each kind, and a rehearsal's user gets all details.</summary>
internal sealed class CallFailures(FunctionsOffer job)
{
    /// <summary>Reports that the site cannot run the code.</summary>
    public void Report(CodeException failure) => Tell(nameof(CodeException), failure.Message, details: failure.Message);

    /// <param name="call">The call.</param>
    /// <param name="failure">Its fault.</param>
    /// <param name="hasLog">Whether the job has a call log, beside which the details are stored.</param>
    /// <param name="output">The last lines that the code has printed.</param>
    public void Report(FunctionCall call, CallFaultException failure, bool hasLog, string[] output)
    {
        string[] detail = failure.Detail.TrimEnd().Split('\n');
        string heading = $"The call of {call.Function} failed ({failure.Fault.Code})";

        // The details may quote the rows, and a node's own output goes to the system's logs.
        string text = $"the call of {call.Function} failed ({failure.Fault.Code})";
        bool keepsDetails = job.Rehearsal is null && hasLog;
        if (keepsDetails && TryStore([heading, .. detail, .. output]))
        {
            text += $"; the details are on the owner's page and in {job.Log.FailurePath}";
        }

        Tell(failure.Fault.Code, text, $"{heading}:\n{failure.Detail.TrimEnd()}");
    }

    private void Tell(string kind, string text, string details)
    {
        if (job.Rehearsal is { } show)
        {
            Array.ForEach(details.Split('\n'), show);
        }
        else
        {
            DiagnosticSink.Report(NodeCodes.CodeFailed.Of($"{job.Offer.Run} {kind}", text).Within(job.Site));
        }
    }

    private bool TryStore(string[] lines)
    {
        try
        {
            File.WriteAllLines(job.Log.FailurePath, lines.Select(TextTable.Printable));
            return true;
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            return false;
        }
    }
}
