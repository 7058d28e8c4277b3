using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Storage;
using DemoFl.Jobs;

namespace DemoFl.Hosting;

/// <summary>The end of a run on any host.</summary>
internal sealed record RunEnd(JobTask Task, bool Succeeded, string Reason, string? Checkpoint)
{
    public bool IsInterrupted { get; init; }

    public (string Path, Protocol.Round Round)? Best { get; init; }

    /// <summary>The last commit of a run that has no journal in its folder.</summary>
    public V1.RoundCommittedRecord? LastCommit { get; init; }

    /// <summary>Whether the run's folder is a replica, which may have missed the entry that discards a failed query's sums.</summary>
    public bool IsReplicated { get; init; }

    /// <summary>Writes the result files, reports them as events or else as text, and returns the exit code.</summary>
    public int Conclude(EventLines? events)
    {
        string? checkpoint = Checkpoint;
        if (IsReplicated && !Succeeded && !IsInterrupted && !Task.HasModel && checkpoint is not null)
        {
            // The others have discarded their sums. After a restart, this member fetches the query's first state from them.
            JobFolder.DeleteSums(Directory.GetParent(checkpoint)!.Parent!.FullName);
            checkpoint = null;
        }

        var (file, answer) = RunResults.Write(Task, checkpoint, Succeeded, LastCommit);
        if (events is null)
        {
            CommandContext.Current.Output.Write(answer is null ? "" : ResultText.Of(answer.ToText(), answer.Diagnostics));
            (Succeeded || IsInterrupted ? CommandContext.Current.Output : CommandContext.Current.Error).WriteLine(
                $"{Reason}. {Task.Location(Succeeded, file)}"
            );
            if (Best is { } model)
            {
                CommandContext.Current.Output.WriteLine($"Best model, of round number {model.Round}: {model.Path}");
            }
        }
        else
        {
            if (answer is not null)
            {
                events.Write(new RunLine.Opaque(Task.Name, answer.ToJson(Task.Name)));
            }

            events.Write(new RunLine.Finished(Succeeded, Reason, file, Best?.Path, Best?.Round.Value));
        }

        if (Succeeded)
        {
            return ExitCode.Success;
        }

        return IsInterrupted ? ExitCode.Interrupted : ExitCode.Failed;
    }
}
