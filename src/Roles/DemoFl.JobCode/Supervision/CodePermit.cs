using DemoFl.Consent;
using DemoFl.Learning;

namespace DemoFl.JobCode;

/// <summary>
/// The owner's approvals of one job and its code. They are read afresh each time, so a revocation holds at once. Thread-safe.
/// </summary>
/// <param name="isApproved">Reads the approvals.</param>
/// <param name="logStart">Writes the code's hash to the node log, and throws if it cannot.</param>
internal sealed class CodePermit(Func<bool> isApproved, Action logStart)
{
    public const string Withdrawn = "its owner has withdrawn the approval of the job or its code";

    /// <summary>Reads the owner's note for the analyst, which may be empty.</summary>
    public Func<string> ReadNote { get; init; } = () => "";

    /// <summary>The job's workspace, which can end the job too; or null.</summary>
    public CodeWorkspace? Workspace { get; init; }

    public bool Holds() => IsApproved() && Workspace?.Objection() is null;

    /// <exception cref="NoAnswerException">An approval is withdrawn, or cannot be read.</exception>
    public void Require()
    {
        if (!IsApproved())
        {
            throw new NoAnswerException(DenialNote.AddTo(Withdrawn, ReadNote()));
        }

        if (Workspace?.Objection() is { } objection)
        {
            throw new NoAnswerException(objection);
        }
    }

    /// <summary>The last step before a process starts.</summary>
    /// <inheritdoc cref="Require" path="/exception"/>
    public void BeforeStart()
    {
        Require();
        logStart();
    }

    /// <summary>An approval that cannot be read does not hold.</summary>
    private bool IsApproved()
    {
        try
        {
            return isApproved();
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            return false;
        }
    }
}
