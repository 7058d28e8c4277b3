using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using DemoFl.Sharing.Prg;

namespace DemoFl.Sharing.Replicated;

/// <summary>A party's pairwise keystreams and typed messaging in a three-party computation. Not thread-safe.</summary>
internal sealed class Neighbours(IThreeWay others, ReadOnlySpan<byte> keyWithPrevious, ReadOnlySpan<byte> keyWithNext) : IDisposable
{
    private readonly AesCtr _withPrevious = AesCtr.Create(keyWithPrevious),
        _withNext = AesCtr.Create(keyWithNext);

    /// <summary>Draws values from the keystream shared with the previous party.</summary>
    public T[] DrawWithPrevious<T>(int count)
        where T : unmanaged => Draw<T>(_withPrevious, count);

    /// <summary>Draws values from the keystream shared with the next party.</summary>
    public T[] DrawWithNext<T>(int count)
        where T : unmanaged => Draw<T>(_withNext, count);

    /// <summary>Sends values to the previous party and receives as many from the next.</summary>
    public async ValueTask<T[]> PassBackAsync<T>(T[] numbers)
        where T : unmanaged =>
        Read<T>((await others.ExchangeAsync(Bytes(numbers), null, fromPrevious: false, fromNext: true)).FromNext, numbers.Length);

    /// <summary>Sends values to the next party and receives the expected number from the previous. Either count may be zero.</summary>
    public async ValueTask<T[]> PassOnAsync<T>(T[] numbers, int expected)
        where T : unmanaged =>
        Read<T>(
            (
                await others.ExchangeAsync(null, numbers.Length > 0 ? Bytes(numbers) : null, fromPrevious: expected > 0, fromNext: false)
            ).FromPrevious,
            expected
        );

    /// <summary>Exchanges equally many values with one neighbour while the third party is idle.</summary>
    public async ValueTask<T[]> SwapAsync<T>(T[] numbers, bool withNext)
        where T : unmanaged
    {
        byte[] message = Bytes(numbers);
        var (previous, next) = await others.ExchangeAsync(
            withNext ? null : message,
            withNext ? message : null,
            fromPrevious: !withNext,
            fromNext: withNext
        );
        return Read<T>(withNext ? next : previous, numbers.Length);
    }

    public void Dispose()
    {
        _withPrevious.Dispose();
        _withNext.Dispose();
    }

    private static T[] Draw<T>(AesCtr stream, int count)
        where T : unmanaged
    {
        var numbers = new T[count];
        stream.Fill(MemoryMarshal.AsBytes(numbers.AsSpan()));
        return numbers;
    }

    private static byte[] Bytes<T>(T[] numbers)
        where T : unmanaged => MemoryMarshal.AsBytes(numbers.AsSpan()).ToArray();

    /// <exception cref="InvalidDataException">The message has the wrong length: the peer is faulty or dishonest.</exception>
    private static T[] Read<T>(ReadOnlyMemory<byte> bytes, int expected)
        where T : unmanaged =>
        bytes.Length == expected * Unsafe.SizeOf<T>()
            ? MemoryMarshal.Cast<byte, T>(bytes.Span).ToArray()
            : throw new InvalidDataException(
                $"A party has sent {bytes.Length} bytes where the computation expects {expected * Unsafe.SizeOf<T>()}."
            );
}
