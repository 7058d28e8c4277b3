namespace DemoFl.Coordinator.Vectors;

/// <summary>
/// Room for the vectors of one round: memory while the budget lasts, a spill file beyond it. Disposing gives the memory back and removes the
/// file. Not thread-safe; the buffers may be used while it is disposed.
/// </summary>
internal sealed class RoundSpace(VectorMemory memory, string spillPath) : IDisposable
{
    private readonly List<MemoryBuffer> _buffers = [];
    private SpillFile? _spill;
    private long _taken;

    /// <summary>The most bytes in memory, whatever the budget.</summary>
    public long MaxBytes { get; init; } = long.MaxValue;

    public IVectorBuffer Allocate(long length)
    {
        if (_taken + length <= MaxBytes && length <= Array.MaxLength && memory.TryTake((int)length) is { } bytes)
        {
            var buffer = new MemoryBuffer(bytes);
            _buffers.Add(buffer);
            _taken += length;
            return buffer;
        }

        _spill ??= Spill();
        return new SpillBuffer(_spill, length);
    }

    public void Dispose()
    {
        foreach (var buffer in _buffers)
        {
            if (buffer.GiveUp() is { } bytes)
            {
                memory.Return(bytes);
            }
        }

        _spill?.Dispose();
    }

    private SpillFile Spill()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(spillPath)!);
        return new SpillFile(spillPath);
    }
}
