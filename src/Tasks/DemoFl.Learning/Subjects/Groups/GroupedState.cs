using System.Collections.Immutable;

namespace DemoFl.Learning;

/// <summary>
/// The state of grouped training. The groups are durable. The sums revealed for the next step are not, so a restarted coordinator asks all
/// groups again.
/// </summary>
internal sealed class GroupedState : TrainingState
{
    public GroupedState(TrainingState training, TrainingGroups? groups, int committedRounds, ImmutableDictionary<int, OpenUpdate?> means)
        : base(training.Blob, committedRounds, training.Clip, training.Moments, training.Judged)
    {
        Training = training;
        Groups = groups;
        Means = means;
        Beside = groups is null ? default : groups.ToBytes();

        // Between two steps nothing new was measured.
        History = means.IsEmpty || training.History is null ? training.History : training.History with { Measured = null };
    }

    /// <summary>The state of the wrapped training task.</summary>
    public TrainingState Training { get; }

    /// <summary>The groups; null before the roll call.</summary>
    public TrainingGroups? Groups { get; }

    /// <summary>The mean updates aggregated so far, by group index; null for a group with an invalid sum.</summary>
    public ImmutableDictionary<int, OpenUpdate?> Means { get; }

    /// <summary>The intact groups that have yet to be aggregated for the next step.</summary>
    public IEnumerable<int> Awaited => Groups!.Whole.Where(group => !Means.ContainsKey(group));

    /// <summary>A restored state with the means that its step had reached.</summary>
    public GroupedState With(ImmutableDictionary<int, OpenUpdate?> means) => new(Training, Groups, CommittedRounds, means);

    /// <summary>Converts an in-memory or restored state.</summary>
    /// <exception cref="InvalidDataException">The state stored with the model is not a group assignment.</exception>
    public static GroupedState Of(SubjectState state)
    {
        if (state is GroupedState known)
        {
            return known;
        }

        var found = (TrainingState)state;
        var groups = found.Beside.IsEmpty ? null : TrainingGroups.Read(found.Beside.Span);
        var training = groups is null
            ? found
            : new TrainingState(found.Blob, groups.Steps, found.Clip, found.Moments, found.Judged) { History = found.History };
        return new GroupedState(training, groups, found.CommittedRounds, ImmutableDictionary<int, OpenUpdate?>.Empty);
    }
}
