using DemoFl.Coordinator.Storage;

namespace DemoFl.Mesh.Models;

/// <summary>
/// The models that this institution has safe, in <c>checkpoints/round-N.safetensors</c>, and the server optimiser's states that go with them, in
/// <c>moments/round-N.safetensors</c>. A model is here before its round is agreed on, which may never be. In memory are only those that somebody can still ask for: the
/// last two that were agreed on, and what came after them. Other tasks than training keep <c>round-N.state</c>. Thread-safe.
/// </summary>
internal sealed class ModelShelf
{
    /// <summary>The last two that were agreed on, and the one that may come.</summary>
    private const int RoundsInMemory = 3;

    private readonly Lock _gate = new();
    private readonly Lock _writing = new();
    private readonly Dictionary<(Round Round, Hash256 Hash), ModelSnapshot> _inMemory = [];
    private readonly CheckpointSeries _checkpoints;
    private readonly CheckpointSeries _moments;
    private readonly Job _job;
    private readonly int _kept;
    private Round? _last;
    private Round _rewound;

    /// <param name="folder">The institution's.</param>
    /// <param name="job">Whose models they are.</param>
    /// <param name="start">W_0, which everybody has from the job.</param>
    /// <param name="older">So many are kept besides the newest; null for every one.</param>
    public ModelShelf(string folder, Job job, ModelSnapshot start, int? older)
    {
        (_job, _kept) = (job, 1 + (older ?? int.MaxValue - 1));
        _checkpoints = new CheckpointSeries(Path.Combine(folder, RunFiles.Checkpoints), Extension);
        _moments = new CheckpointSeries(Path.Combine(folder, RunFiles.Moments));
        _checkpoints.Prepare();
        _checkpoints.Tidy();
        _moments.Tidy();
        _inMemory[(default, start.Hash)] = start;
    }

    /// <summary>The file of the model that was agreed on last, or null.</summary>
    public string? NewestCheckpoint { get; private set; }

    /// <summary>Parameters by their hash, or null where this institution does not have them, or no longer.</summary>
    public ModelSnapshot? Find(Hash256 hash)
    {
        lock (_gate)
        {
            return _inMemory.FirstOrDefault(m => m.Key.Hash == hash).Value;
        }
    }

    /// <summary>Likewise, their values.</summary>
    public ReadOnlyMemory<float>? ValuesOf(Hash256 hash) => Find(hash) is { } known ? known.Blob.Values : default(ReadOnlyMemory<float>?); // A bare null is converted to no values at all.

    /// <summary>Whether the round's own files are saved. A round that leaves the model unchanged repeats an earlier hash.</summary>
    internal bool HasSaved(Agreement.RoundCommitted round)
    {
        lock (_gate)
        {
            return _inMemory.ContainsKey((round.Round, round.Result.Model))
                && (round.Result.Moments is not { } moments || _inMemory.ContainsKey((round.Round, moments)));
        }
    }

    /// <summary>Makes what came of a round durable. Who catches up may be given it twice at a time.</summary>
    public void Save(Round round, ModelSnapshot model, ModelSnapshot? moments)
    {
        using var writing = _writing.EnterScope();
        if (round < _rewound)
        {
            // A slow fetch must not bring discarded sums back.
            Keep(round, model, moments);
            return;
        }

        string name = CheckpointSeries.NameOf(round.Value);
        if (moments is not null)
        {
            _moments.Prepare();
            var layout = _job.Definition.MomentsLayout(moments.Parameters.Length)!;
            CheckpointFile.Write(_moments.PathOf(name), layout, () => moments.Parameters, StateFiles.MetadataOf(_job, round.Value));
        }

        _job.Definition.WriteState(PathOf(round), model, StateFiles.MetadataOf(_job, round.Value));
        Keep(round, model, moments);
    }

    /// <summary>A round is agreed on, and its model here: nobody asks for what came before the last one, and those that never were agreed on are removed.</summary>
    public void Agreed(Round round)
    {
        lock (_gate)
        {
            foreach (var key in _inMemory.Keys.Where(k => k.Round < _last).ToArray())
            {
                _inMemory.Remove(key);
            }

            // What an earlier process left is not known to this one, and stays.
            foreach (var series in new[] { _checkpoints, _moments })
            {
                series.RemoveBetween(_last?.Value ?? round.Value, round.Value);
                series.Keep(_kept);
            }

            _last = round;
            NewestCheckpoint = PathOf(round);
        }
    }

    /// <summary>Deletes the states before an agreed <see cref="Rewind"/>, or before a round that may follow one.</summary>
    internal void DiscardBefore(Round rewind)
    {
        using var writing = _writing.EnterScope();
        _rewound = rewind;
        _checkpoints.RemoveBetween(0, rewind.Value);
        NewestCheckpoint = null;
    }

    /// <summary>Takes into memory what an earlier process left of the last of these rounds. What is not there, or damaged, must be fetched.</summary>
    public void Load(IReadOnlyList<Agreement.RoundCommitted> rounds)
    {
        foreach (var round in rounds.TakeLast(RoundsInMemory))
        {
            Load(round);
        }
    }

    private void Load(Agreement.RoundCommitted round)
    {
        string name = CheckpointSeries.NameOf(round.Round.Value);
        string path = PathOf(round.Round);
        var model = Read(() => _job.Definition.ReadState(path), round.Result.Model);
        var moments = round.Result.Moments is { } hash ? Read(() => new(CheckpointFile.Load(_moments.PathOf(name)).Values), hash) : null;
        if (model is null || (moments is null && round.Result.Moments is not null))
        {
            return;
        }

        Keep(round.Round, model, moments);
    }

    private void Keep(Round round, ModelSnapshot model, ModelSnapshot? moments)
    {
        lock (_gate)
        {
            _inMemory[(round, model.Hash)] = model;
            if (moments is not null)
            {
                _inMemory[(round, moments.Hash)] = moments;
            }
        }
    }

    /// <summary>The size limit for a fetched model, task state or optimiser state.</summary>
    internal long MaxBytesOf(bool moments) => moments ? _job.Definition.MaxMomentsBytes : _job.Definition.MaxStateBytes;

    private string Extension => _job.Definition.StateExtension;

    private string PathOf(Round round) => _checkpoints.PathOf(CheckpointSeries.NameOf(round.Value, Extension));

    private static ModelSnapshot? Read(Func<ModelSnapshot> read, Hash256 expected)
    {
        try
        {
            return read() is var state && state.Hash == expected ? state : null;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }
}
