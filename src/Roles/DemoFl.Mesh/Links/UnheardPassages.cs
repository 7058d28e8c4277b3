using DemoFl.V1;

namespace DemoFl.Mesh.Links;

/// <summary>What was said in one call: of the envelopes among it, those that the other end has not said to have heard. Thread-safe.</summary>
internal sealed class UnheardPassages
{
    private readonly Lock _gate = new();
    private readonly Queue<(ulong Number, Passage Passage)> _passages = new();
    private ulong _said;
    private ulong? _finish;
    private volatile bool _isFinishHeard;

    /// <summary>Whether the other end has acknowledged a heartbeat that says this one has finished.</summary>
    public bool IsFinishHeard => _isFinishHeard;

    /// <summary>This is the next word.</summary>
    public void Say(Word word)
    {
        lock (_gate)
        {
            _said++;
            if (word.Passage is { } passage)
            {
                _passages.Enqueue((_said, passage));
            }
            else if (word.Standing is { Finished: true })
            {
                _finish ??= _said;
            }
        }
    }

    /// <summary>So many words were heard.</summary>
    public void Heard(ulong words)
    {
        lock (_gate)
        {
            _isFinishHeard = words >= _finish;
            while (_passages.TryPeek(out var first) && first.Number <= words)
            {
                _passages.Dequeue();
            }
        }
    }

    /// <summary>In the order in which they were said.</summary>
    public IReadOnlyList<Passage> TakeAll()
    {
        lock (_gate)
        {
            Passage[] left = [.. _passages.Select(p => p.Passage)];
            _passages.Clear();
            return left;
        }
    }
}
