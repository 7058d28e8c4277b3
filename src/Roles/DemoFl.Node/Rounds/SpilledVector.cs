using System.Buffers;
using System.Security.Cryptography;
using DemoFl.Sharing;

namespace DemoFl.Node.Rounds;

/// <summary>A party's large masked vector at its leader, encrypted with AES-CTR under a key that exists only in memory.</summary>
/// <param name="storage">Receives the ciphertext; may be file-backed.</param>
internal sealed class SpilledVector(Memory<float> storage)
{
    private const int KeyBytes = 16;
    private const int BlockBytes = 16;

    private readonly byte[] _key = GC.AllocateArray<byte>(KeyBytes, pinned: true);

    /// <summary>Stores the next piece. Offset 0 starts the vector anew, under a fresh key.</summary>
    public void Write(long offset, ReadOnlySpan<byte> piece)
    {
        if (offset == 0)
        {
            RandomNumberGenerator.Fill(_key);
        }

        // Encrypted on the heap, since a mapped page can be written back at any moment.
        int skipped = (int)(offset % BlockBytes);
        byte[] buffer = ArrayPool<byte>.Shared.Rent(skipped + piece.Length);
        var blocks = buffer.AsSpan(0, skipped + piece.Length);
        piece.CopyTo(blocks[skipped..]);
        Mask.ApplyAt(_key, RingWidth.Bits8, offset - skipped, blocks, subtract: false);
        blocks[skipped..].CopyTo(storage.BytesAt(offset, piece.Length).Span);
        ArrayPool<byte>.Shared.Return(buffer);
    }

    /// <summary>Decrypts from an offset that is a multiple of the AES block size.</summary>
    public void Read(long offset, Span<byte> words)
    {
        storage.BytesAt(offset, words.Length).Span.CopyTo(words);
        Mask.ApplyAt(_key, RingWidth.Bits8, offset, words, subtract: true);
    }

    /// <summary>Erases the key, and with it the vector.</summary>
    public void Clear() => CryptographicOperations.ZeroMemory(_key);
}
