using DemoFl.Node.Rounds;

namespace DemoFl.Node;

/// <summary>
/// What a process knows of the runs it has taken part in, whoever coordinates them: a node that forgot would let a round or a term be played twice. For one node at
/// a time. Disposing clears what is held for a sum, and cancels the training.
/// </summary>
internal sealed class RunMemories : IAsyncDisposable
{
    /// <summary>Runs that a process can know of; a server that changes its run more often is not one to work with.</summary>
    private const int MaxRuns = 1_000;

    private readonly Dictionary<RunId, Recollection> _memories = [];

    /// <summary>The node's training, of whichever run asked for it last.</summary>
    internal KeptTraining Training { get; } = new();

    /// <summary>Whether it has taken part in none.</summary>
    internal bool IsEmpty => _memories.Count == 0;

    internal V1.RunHead? HeadOf(RunId run) => _memories.GetValueOrDefault(run).Head;

    /// <summary>What is known of a run. What was held for a sum of another one is of no use any more.</summary>
    /// <exception cref="NodeRefusedException">There have been too many.</exception>
    internal async Task<Recollection> RecallAsync(RunId run)
    {
        if (_memories.Count >= MaxRuns && !_memories.ContainsKey(run))
        {
            throw new NodeRefusedException($"The server has begun {MaxRuns} runs in this process's life; start the node again if that is as it should be.");
        }

        foreach (var (other, left) in _memories.Where(m => m.Key != run).ToArray())
        {
            _memories[other] = await left.ClearedAsync();
        }

        return _memories.GetValueOrDefault(run);
    }

    internal void Keep(RunId run, Recollection recollection) => _memories[run] = recollection;

    /// <summary>Forgets a run that has ended, and those in which no term was opened.</summary>
    internal async Task ForgetAsync(RunId run)
    {
        await Training.CancelAsync(run);
        foreach (var (other, left) in _memories.Where(m => m.Key == run || (m.Value.Head is null && m.Value.Memory == default)).ToArray())
        {
            _memories.Remove(other);
            await left.ClearedAsync();
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Training.CancelAsync(run: null);
        foreach (var (run, left) in _memories.ToArray())
        {
            _memories[run] = await left.ClearedAsync();
        }
    }
}
