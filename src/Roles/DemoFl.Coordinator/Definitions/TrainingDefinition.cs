using DemoFl.Coordinator.Checks;
using DemoFl.Coordinator.Migration;
using DemoFl.Coordinator.Storage;
using DemoFl.Learning;
using DemoFl.Sharing;
using DemoFl.Wire;

namespace DemoFl.Coordinator.Definitions;

/// <summary>A job that trains a vector of weights. They are stored as safetensors, and the rest of its state in the journal.</summary>
/// <param name="job">Supplies the model, its initial weights and the settings of training.</param>
internal sealed class TrainingDefinition(Job job) : RunDefinition
{
    public override Declaration Declaration =>
        Rules switch
        {
            { Noise: { } noise } => Declarations.OfTraining(noise),
            { Groups: > 0 } => TrainingDeclarations.Groups,
            { Options.IsLbfgs: true } => TrainingDeclarations.Linear,
            _ => TrainingDeclarations.Averaging,
        };

    public override string Handler => "";

    public override int LongestAnswer => job.Parameters.Length;

    public override bool HasWeights => true;

    public override bool TakesLatecomers => Rules is { Groups: 0, FixesParties: false };

    public override bool FollowsSchedule => Rules.Groups == 0;

    public override long MaxStateBytes => (long)job.Parameters.Length * sizeof(float);

    public override string StateExtension => CheckpointSeries.Tensors;

    public override long MaxMomentsBytes =>
        Rules.Training.Server.Method == ServerMethod.None
            ? StrategyMemory.MaxStoredBytes
            : MaxStateBytes * Moments.PerParameter(Rules.Training.Server.Method);

    /// <remarks>A run that is resumed without its strategy reads that strategy's memory before it is refused.</remarks>
    public override ParameterLayout MomentsLayout(int length) =>
        Moments.OptimizerOf(Rules.Training.Server)?.StateLayout(job.Parameters) ?? StrategyMemory.LayoutOf(length);

    public override IRoundSubject CreateRounds()
    {
        if (Rules.Noise is { } noise)
        {
            return noise.Plan is null ? new PrivateTraining(Rules, job.Model!, job.HeldOut) : new PrivateTrainerRun(Rules, job.Parameters);
        }

        var averaging = CreateAveraging();
        return job.Rule is { } rule ? rule(averaging) : averaging;
    }

    public override TrainingChecks CreateChecks(Func<NodeId, string> nameOf) => new(job, CreateRounds(), nameOf);

    public override ModelSnapshot InitialState()
    {
        if (job.Begin is { } begin)
        {
            return new ModelSnapshot(begin);
        }

        return LargeVectors.IsLarge(job.Start.Length) ? new ModelSnapshot(new Blob(job.Start)) : new ModelSnapshot(job.Start.Span);
    }

    public override Moments? InitialMoments() => Moments.Begin(Rules.Training.Server, job.Parameters);

    public override SubjectState Restore(RunProgress progress)
    {
        var carried = job.Submission.Carried?.After(progress.LastCommit?.Round);
        var history = StoredTraining.HistoryOf(progress, job);
        bool awaitsEvaluation = job.HeldOut is null && TrainingSchedule.AwaitsEvaluation(Rules, history);
        var judged = awaitsEvaluation ? null : progress.JudgedFor(job);
        var state = new TrainingState(progress.Model!.Blob, progress.CommittedRounds, progress.Clip, progress.Moments, judged)
        {
            Beside = progress.LastCommit?.Beside.Memory ?? default,
            Search = carried?.Search,
            ShownFigures = carried?.ShownFigures ?? default,
            History = history,
        };
        return carried?.GroupMeans is { IsEmpty: false } means ? GroupedState.Of(state).With(means) : state;
    }

    public override RoundCommit CommitOf(Round round, int parties, SubjectStep step)
    {
        var commit = base.CommitOf(round, parties, step);

        // A user's own aggregation rule may return any state.
        if (step.State is not TrainingState state)
        {
            return commit;
        }

        job.Submission.Carried?.Keep(round, state.Search, state.ShownFigures, (state as GroupedState)?.Means);
        var record = commit.Record;
        record.NextClip = state.Clip.Clip;
        record.QuietRounds = (uint)state.Clip.QuietRounds;
        bool followsFromTotals = job.HeldOut is null && state.History is not ({ IsEvaluation: true } or { IsFinal: true });
        record.Judged = !followsFromTotals && state.Judged is { } judged ? Records.ToWire(judged) : null;
        record.History = TrainingRecords.ToWire(state.History);
        record.Beside = Field.Of(state.Beside);
        if (state.History is { Measured: { } measured } history && history.MeasuredRound != round)
        {
            commit = commit with { Received = (history.MeasuredRound, measured) };
        }

        return commit with
        {
            Moments = state.Moments,
        };
    }

    public override void WriteState(string path, ModelSnapshot state, IReadOnlyDictionary<string, string> metadata) =>
        CheckpointFile.WriteModel(path, job.Parameters, state.Blob, metadata);

    public override ModelSnapshot ReadState(string path) => new(StateFiles.ReadTensors(path, job.Parameters, "the job's model"));

    private IRoundSubject CreateAveraging()
    {
        // A server's stored settings include the defaults, so only the submission tells that the author has named this one.
        bool isBestByGiven = job.Submission.GivenKeys?.Contains(JobKeyNames.BestBy) == true;
        var rules = Rules.Options is { } options ? Rules with { Options = options with { IsBestByGiven = isBestByGiven } } : Rules;
        if (job.Table is { IsAgreed: true } table)
        {
            return new TableRun(rules, table, job.Model!, job.HeldOut, job.IsJudgedByOwners)
            {
                Strategy = job.Strategy,
                Level = job.PreparationLevel,
            };
        }

        return new TrainingRun(rules, job.Model, job.HeldOut) { Strategy = job.Strategy, Tensors = job.Parameters };
    }
}
