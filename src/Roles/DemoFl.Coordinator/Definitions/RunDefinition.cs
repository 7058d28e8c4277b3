using DemoFl.Coordinator.Checks;
using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Storage;
using DemoFl.Learning;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Coordinator.Definitions;

/// <summary>
/// A job as its hosts see it: the task's rounds, and how its state is stored and restored. Hosts ask it for properties, and never which
/// task it is. Immutable.
/// </summary>
internal abstract class RunDefinition
{
    public required TaskTraits Task { get; init; }

    public required CoordinatorRules Rules { get; init; }

    /// <summary>The stored end of a finished run whose state the task cannot continue; otherwise null.</summary>
    public NextStep.End? Ended { private get; init; }

    /// <summary>The declaration of the job's main rounds.</summary>
    public abstract Declaration Declaration { get; }

    /// <summary>The name by which parties select their handler; empty if their trainers answer.</summary>
    public abstract string Handler { get; }

    /// <summary>The number of values that hosts reserve for a party's answer.</summary>
    public abstract int LongestAnswer { get; }

    /// <summary>Whether the state is a vector of weights, which hosts can evaluate. Otherwise only the task reads it.</summary>
    public abstract bool HasWeights { get; }

    /// <summary>Whether a party that joins late still counts. Other jobs would leave its rows out for good.</summary>
    public virtual bool TakesLatecomers => false;

    /// <summary>Whether <see cref="TrainingSchedule"/> can tell the run's end from a round's result, without the state.</summary>
    public virtual bool FollowsSchedule => false;

    /// <summary>The size limit for a state that is fetched from a peer.</summary>
    public abstract long MaxStateBytes { get; }

    /// <summary>The file extension of a checkpoint.</summary>
    public abstract string StateExtension { get; }

    /// <summary>The size limit for the state of a server optimiser or a strategy.</summary>
    public virtual long MaxMomentsBytes => 0;

    /// <summary>The tensors of such a state, which has that many values; null if the job has none.</summary>
    public virtual ParameterLayout? MomentsLayout(int length) => null;

    /// <summary>Such a state, as it was received from a peer.</summary>
    public Moments MomentsOf(Blob values) => new(MomentsLayout(values.Values.Length)!, values);

    /// <summary>The task's coordinator side, which issues round requests and processes the aggregates.</summary>
    public abstract IRoundSubject CreateRounds();

    /// <summary>The checks that warn the analyst during the run; null if the task puts its warnings into its result.</summary>
    public virtual TrainingChecks? CreateChecks(Func<NodeId, string> nameOf) => null;

    public abstract ModelSnapshot InitialState();

    /// <summary>The server optimiser's state before the first round; null without an optimiser.</summary>
    public virtual Moments? InitialMoments() => null;

    /// <summary>Rebuilds the task's state from a run's journal and files.</summary>
    public abstract SubjectState Restore(RunProgress progress);

    /// <summary>The step with which a run begins or resumes.</summary>
    public NextStep NextAfter(RunProgress progress) => Ended ?? CreateRounds().Next(Restore(progress));

    /// <summary>Describes a round's result for storage; the inverse of <see cref="Restore"/>.</summary>
    public virtual RoundCommit CommitOf(Round round, int parties, SubjectStep step) =>
        new(
            new RoundCommittedRecord
            {
                Round = round.Value,
                ModelHash = Field.Of(step.State.Hash),
                NextClip = Rules.Encoding.Clip,
                Parties = (uint)parties,
                Totals = Records.ToWire(step.Totals),
                Progress = StatusFigures.ToWire(CreateRounds().ProgressOf(step.State)),
            }
        );

    /// <summary>Writes a checkpoint durably, with the metadata if its format has any.</summary>
    public abstract void WriteState(string path, ModelSnapshot state, IReadOnlyDictionary<string, string> metadata);

    /// <exception cref="InvalidDataException">The file is missing, damaged, or another job's; the message names it.</exception>
    public abstract ModelSnapshot ReadState(string path);
}

/// <summary>The properties that all jobs of a task share.</summary>
/// <param name="Name">The value of the job key <c>task</c>.</param>
/// <param name="HasModel">Whether the result is a model. Otherwise it is tables.</param>
/// <param name="RunsBetweenRounds">Whether a job is so short that a service runs it between two rounds of another.</param>
internal sealed record TaskTraits(string Name, bool HasModel, bool RunsBetweenRounds)
{
    /// <summary>Whether the job comes from the task registry. A program's own task may have the same name.</summary>
    public bool IsBuiltIn { get; init; }

    /// <summary>Whether a round takes little more than its round trips.</summary>
    public bool HasShortRounds { get; init; }

    /// <summary>Whether each round is a call of the author's driver. Every checkpoint is then an answer, and is kept.</summary>
    public bool IsDriven { get; init; }
}

/// <summary>The data that is stored with a round's state.</summary>
/// <param name="Record">The journal's record.</param>
internal sealed record RoundCommit(RoundCommittedRecord Record)
{
    /// <summary>The server optimiser's state, or null.</summary>
    public Moments? Moments { get; init; }

    /// <summary>The parties' evaluation of the model that they received, and the round that made that model; or null.</summary>
    public (Round Round, Judgement Quality)? Received { get; init; }
}
