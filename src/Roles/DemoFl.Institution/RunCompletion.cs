using DemoFl.Protocol;

namespace DemoFl.Institution;

/// <summary>
/// Decides from the replicated log when the run is over. A logged end alone is not enough: the job may have been restarted with more
/// rounds, or after a missing party returned. Thread-safe.
/// </summary>
internal sealed class RunCompletion(Job job, CommittedProgress progress)
{
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource<(bool Succeeded, string Reason)> _outcome = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private readonly TaskCompletionSource _logged = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile TaskCompletionSource _trained = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private (Agreement.RunEnded Entry, ConsensusSnapshot State)? _end;
    private NextStep.End? _announced;
    private Round? _stored;

    /// <summary>Completes when the run is over and its last state is stored here.</summary>
    public Task<(bool Succeeded, string Reason)> Outcome => _outcome.Task;

    /// <summary>Completes when the log has that end, too.</summary>
    public Task Logged => _logged.Task;

    /// <summary>Completes when this institution has the final model and only its evaluation is outstanding.</summary>
    public Task Trained => _trained.Task;

    /// <summary>The last commit before a logged end; null until then.</summary>
    public V1.RoundCommittedRecord? LastCommit { get; private set; }

    /// <summary>A committed round's files are stored here.</summary>
    public void Stored(Agreement.RoundCommitted round, int committedRounds)
    {
        lock (_gate)
        {
            _stored = round.Round;
            Decide();
            if (job.Definition.FollowsSchedule)
            {
                FollowSchedule(round.Result, committedRounds);
            }
        }
    }

    /// <summary>An end was committed.</summary>
    public void Ended(Agreement.RunEnded entry, ConsensusSnapshot state)
    {
        lock (_gate)
        {
            _end = (entry, state);
            Decide();
        }
    }

    /// <summary>The coordinator told this institution's node that the run succeeded.</summary>
    public void Announced(string reason)
    {
        lock (_gate)
        {
            _announced = new NextStep.End(true, reason);
            Decide();
        }
    }

    /// <summary>The log ends with a failed query, whose reason was discarded with its sums.</summary>
    public void QueryFailed()
    {
        _outcome.TrySetResult((false, "the query has failed; the coordinating institution has the reason"));
        _logged.TrySetResult();
    }

    private void Decide()
    {
        if (_end is not var (entry, state) || state.Round?.Round != _stored || Logged.IsCompleted)
        {
            return;
        }

        var reached = progress.Of(state);
        LastCommit = reached.LastCommit;
        var next = job.Definition.NextAfter(reached);
        var question = (next as NextStep.Ask)?.Question;
        var skipped = (question as TrainingQuestion)?.IfSkipped ?? (question as SubjectQuestion)?.IfSkipped;
        NextStep?[] alternatives = [skipped, question?.Until?.End, _announced];
        var earlyEnds = alternatives.OfType<NextStep.End>();
        var end = next as NextStep.End;
        end ??= earlyEnds.FirstOrDefault(early => Agreement.RunEnded.For(early.Reason) == entry);
        if (end is not null)
        {
            _outcome.TrySetResult((end.Succeeded, end.Reason));
            _logged.TrySetResult();
        }
    }

    /// <summary>Finds the end of plain training from its last commit, because a logged end needs one more majority.</summary>
    private void FollowSchedule(RoundResult result, int committedRounds)
    {
        var judged = result.Judged ?? Judgement.OfParties(result.Totals);
        switch (TrainingSchedule.After(job.Rules, committedRounds, result.Model, result.NextClip, judged, result.History))
        {
            case NextStep.End end:
                _outcome.TrySetResult((end.Succeeded, end.Reason));
                break;
            case NextStep.Ask { Question: TrainingQuestion { IfSkipped: NextStep.End } }:
                _trained.TrySetResult();
                break;
            case NextStep.Ask when _trained.Task.IsCompleted:
                // The evaluation found an improvement, so the run does not stop early after all.
                _trained = new(TaskCreationOptions.RunContinuationsAsynchronously);
                break;
        }
    }
}
