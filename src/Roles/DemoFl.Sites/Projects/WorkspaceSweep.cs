using DemoFl.Consent;
using DemoFl.JobCode;

namespace DemoFl.Sites;

/// <summary>Removes the workspaces of a state folder whose projects have ended. It needs no server.</summary>
internal sealed class WorkspaceSweep(string state, TimeProvider clock)
{
    private static readonly TimeSpan Interval = TimeSpan.FromHours(1);

    /// <summary>Sweeps now, and every hour until the timer is disposed of.</summary>
    public ITimer Start() => clock.CreateTimer(_ => Run(), null, TimeSpan.Zero, Interval);

    public void Run() =>
        Try(() =>
        {
            foreach (var folder in WorkspaceFolder.AllIn(state))
            {
                Try(() => Sweep(folder));
            }

            WorkspaceFolder.RemoveLeftovers(state);
        });

    private static OwnedProject? ProjectOf(WorkspaceFolder folder, WorkspaceRecord record)
    {
        try
        {
            return OwnedProject.Find(ConsentPlace.Beside(record.Book), folder.Project);
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            // An approval that cannot be read does not hold.
            return null;
        }
    }

    private void Try(Action remove)
    {
        try
        {
            remove();
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            string text = $"A project's workspace in {state} cannot be checked or removed: {Refusals.Line(e)}";
            DiagnosticSink.Report(FunctionCodes.WorkspaceNotRemoved.Of(text));
        }
    }

    private void Sweep(WorkspaceFolder folder)
    {
        using var scope = WorkspaceFolder.Gate.EnterScope();
        if (folder.Read() is not { } record)
        {
            return;
        }

        var today = DateOnly.FromDateTime(clock.GetUtcNow().UtcDateTime);
        var project = ProjectOf(folder, record);
        DateOnly[] withoutApproval = [record.Ends, today];
        var ends = project is { IsApproved: true } ? project.Scope.Ends : withoutApproval.Min();
        bool isNarrowed = project is not null && record.Columns.Except(project.Scope.Columns).Any();
        if (isNarrowed || today.DayNumber - ends.DayNumber > ProjectScope.WorkspaceDays)
        {
            folder.Empty();
        }
        else if (ends != record.Ends)
        {
            folder.Write(record with { Ends = ends });
        }
    }
}
