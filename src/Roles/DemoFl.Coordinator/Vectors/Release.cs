using DemoFl.Sharing;

namespace DemoFl.Coordinator.Vectors;

/// <summary>
/// The leaders' sums of one attempt, added to the masked sum piece by piece as they arrive. Unlike an upload, a leader's sum is never taken
/// off again, so it need not be kept: another attempt begins again from the uploads. Thread-safe.
/// </summary>
/// <param name="attempt">The attempt.</param>
/// <param name="sum">The masked sum over B, which is saved already.</param>
internal sealed class Release(Attempt attempt, RingVector sum)
{
    private readonly Lock _gate = new();
    private readonly long _length = sum.LongByteLength;
    private RingVector? _sum = sum;
    private bool _hasAdded;

    public Attempt Attempt => attempt;

    /// <summary>A buffer for one leader's sum. Reading it gives no piece, since nothing is left to add.</summary>
    public IVectorBuffer Open() => new AddingBuffer(this);

    /// <summary>Ignores further pieces, and returns whether any was added.</summary>
    public bool End()
    {
        lock (_gate)
        {
            _sum = null;
            return _hasAdded;
        }
    }

    private void Add(long offset, ReadOnlySpan<byte> piece)
    {
        lock (_gate)
        {
            if (_sum is not { } target)
            {
                return;
            }

            _hasAdded = true;
            int wordSize = (int)target.Ring / 8;
            Span<byte> word = stackalloc byte[wordSize];
            while (!piece.IsEmpty)
            {
                int inWord = (int)(offset % wordSize);
                int taken = inWord == 0 ? piece.Length - (piece.Length % wordSize) : 0;
                if (taken > 0)
                {
                    target.AddChunk(offset, piece[..taken]);
                }
                else
                {
                    // A piece may end within a word. A word is the sum of its parts, each padded with zeros.
                    taken = Math.Min(piece.Length, wordSize - inWord);
                    word.Clear();
                    piece[..taken].CopyTo(word[inWord..]);
                    target.AddChunk(offset - inWord, word);
                }

                piece = piece[taken..];
                offset += taken;
            }
        }
    }

    private sealed class AddingBuffer(Release release) : IVectorBuffer
    {
        public int Length => checked((int)LongLength);

        public long LongLength => release._length;

        public int Written => checked((int)LongWritten);

        public long LongWritten { get; private set; }

        public void Append(ReadOnlySpan<byte> bytes)
        {
            release.Add(LongWritten, bytes);
            LongWritten += bytes.Length;
        }

        public void Read(Action<int, ReadOnlySpan<byte>> take) { }
    }
}
