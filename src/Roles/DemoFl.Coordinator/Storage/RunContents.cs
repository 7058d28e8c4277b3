using DemoFl.Learning;
using DemoFl.Sharing;
using DemoFl.Storage;
using DemoFl.Wire;

namespace DemoFl.Coordinator.Storage;

/// <summary>
/// The large files of a run folder, named by round: checkpoints, server optimiser states and the sum of a closing round. The journal
/// determines which are committed.
/// </summary>
internal sealed class RunContents
{
    private readonly string _path;
    private readonly Job _job;
    private readonly string _extension;
    private readonly CheckpointSeries _states;
    private readonly CheckpointSeries _moments;
    private readonly ClosingSums _closings;

    public RunContents(string path, Job job)
    {
        _path = path;
        _job = job;
        _extension = job.Definition.StateExtension;
        _states = new CheckpointSeries(PathOf(RunFiles.Checkpoints), _extension);
        _moments = new CheckpointSeries(PathOf(RunFiles.Moments));
        _closings = new ClosingSums(PathOf(RunFiles.Closing));
    }

    /// <summary>The newest checkpoint, committed or not, or null.</summary>
    public (string Path, ulong Round)? Newest => _states.Newest;

    /// <summary>The path of a checkpoint.</summary>
    public string PathOfState(string name) => _states.PathOf(name);

    /// <summary>Makes the folders, durably.</summary>
    public void Prepare()
    {
        _states.Prepare();
        _closings.Prepare();
        DurableFile.SyncDirectory(_path);
    }

    /// <summary>Saves a round's resulting state durably and returns the file name.</summary>
    public string Save(ulong round, ModelSnapshot state)
    {
        string name = CheckpointSeries.NameOf(round, _extension);
        _job.Definition.WriteState(_states.PathOf(name), state, StateFiles.MetadataOf(_job, round));
        return name;
    }

    /// <summary>Saves the server optimiser's state durably and returns the file name.</summary>
    public string Save(ulong round, Moments moments)
    {
        string name = CheckpointSeries.NameOf(round, _extension);
        _moments.Prepare();
        CheckpointFile.Write(_moments.PathOf(name), moments.Layout, () => moments.Values, StateFiles.MetadataOf(_job, round));
        return name;
    }

    /// <inheritdoc cref="ClosingSums.Save(ulong, RingVector, RingVector)"/>
    public (string Name, Hash256 Hash) SaveClosing(ulong round, RingVector sum, RingVector lanes) => _closings.Save(round, sum, lanes);

    /// <summary>Durably saves a closing sum replicated from another process.</summary>
    internal void SaveClosing(ulong round, Blob sum) => _closings.Save(round, sum);

    /// <inheritdoc cref="ClosingSums.SaveUnsynced"/>
    internal (string Name, Hash256 Hash) SaveClosingUnsynced(ulong round, RingVector sum, RingVector lanes) =>
        _closings.SaveUnsynced(round, sum, lanes);

    internal Blob? LoadClosing(ulong round) => _closings.Find(round);

    /// <summary>Adds the model, optimiser state and closing sum to the progress read from the journal.</summary>
    /// <exception cref="InvalidDataException">
    /// It is missing, damaged, or not what the journal committed; the message names the file.
    /// </exception>
    public RunProgress With(RunProgress progress, ModelSnapshot start) =>
        progress with
        {
            Model = LoadState(progress, start),
            Moments = LoadMoments(progress),
            ClosingSum = _closings.Load(progress.Closing),
        };

    public void ForgetClosing(ulong round) => _closings.Forget(round);

    /// <summary>Removes the sums of all rounds up to this one.</summary>
    public void ForgetClosingsUpTo(ulong round) => _closings.ForgetUpTo(round);

    /// <summary>Deletes the states and closing sums of all rounds before this one.</summary>
    internal void DeleteBefore(ulong round)
    {
        _states.RemoveBetween(0, round);
        _closings.ForgetUpTo(round);
    }

    /// <summary>Keeps the given number of newest checkpoints and optimiser states, and deletes the rest.</summary>
    public void Keep(int count)
    {
        _states.Keep(count);
        _moments.Keep(count);
    }

    /// <summary>Deletes partially written files, and all closing sums except the unfinished round's.</summary>
    public void Tidy(string? unfinished)
    {
        _closings.Tidy(unfinished);
        _states.Tidy();
        _moments.Tidy();
    }

    private string PathOf(string name) => Path.Combine(_path, name);

    private ModelSnapshot LoadState(RunProgress progress, ModelSnapshot start)
    {
        string? path = progress.Checkpoint is { } name ? _states.PathOf(name) : null;
        var state = path is null ? start : _job.Definition.ReadState(path);
        return state.Hash == progress.ModelHash
            ? state
            : throw new InvalidDataException(
                path is null
                    ? $"{PathOf(RunFiles.Journal)} was started from a different initial model than this job's."
                    : $"{path} is not the model that the journal committed."
            );
    }

    private Moments? LoadMoments(RunProgress progress)
    {
        var initial = _job.Definition.InitialMoments();
        if (progress.LastCommit is not { } commit || (initial is null && commit.Moments is ""))
        {
            return initial;
        }

        string path = _moments.PathOf(commit.Moments);
        var moments = ReadMoments(path);
        return moments.Hash == Field.Hash(commit.MomentsHash, "moments_hash")
            ? moments
            : throw new InvalidDataException($"{path} is not the server optimiser's state that the journal committed.");
    }

    private Moments ReadMoments(string path)
    {
        var (layout, values, _) = CheckpointFile.Load(path);
        var expected = _job.Definition.MomentsLayout(layout.Length) ?? throw new InvalidDataException($"{path} belongs to another job.");
        return layout.SameAs(expected, out string difference)
            ? new Moments(expected, values)
            : throw new InvalidDataException($"{path} does not fit the job's server optimiser: {difference}.");
    }
}
