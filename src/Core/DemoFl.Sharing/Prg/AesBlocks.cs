using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using Sse2 = System.Runtime.Intrinsics.X86.Sse2;
using X86Aes = System.Runtime.Intrinsics.X86.Aes;

namespace DemoFl.Sharing.Prg;

/// <summary>
/// AES-128 in counter mode by the processor's instructions, which run in constant time. Eight blocks are in flight because one
/// round takes several cycles but new ones can start each cycle.
/// </summary>
/// <remarks>
/// Two rounds of ten are not done for each block (Park and Lee, "FACE", CHES 2018). The first round takes a counter's last byte
/// into another column than the four before it, and the second adds up what each column gives. So after both, a block is what
/// its counter gives with a last byte of 0, plus what that byte gives, which is kept with the key. It is looked up by the counter,
/// which is no secret.
/// </remarks>
internal static class AesBlocks
{
    /// <summary>An expanded key: the round keys, then what each last byte adds after two rounds.</summary>
    public const int ScheduleLength = KeyCount + LastBytes;

    private const int Rounds = 10;
    private const int KeyCount = Rounds + 1;
    private const int InFlight = 8;
    private const int LastBytes = 256;

    /// <summary>From here on, 16 TiB into a stream, a second byte changes in the last byte's column.</summary>
    private const ulong SharedColumn = 1UL << 40;

    public static bool IsSupported => X86Aes.IsSupported && Sse2.IsSupported;

    /// <summary>Applies the keystream from a counter on to whole blocks of bytes, of any alignment.</summary>
    /// <remarks>Never inlined: within a caller that the runtime is still observing, this would be observed, too, and take ten times as long.</remarks>
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    public static void Apply<TUse>(ReadOnlySpan<Vector128<byte>> schedule, UInt128 counter, Span<byte> blocks)
        where TUse : struct, IKeystreamUse
    {
        ref var keys = ref MemoryMarshal.GetReference(schedule[..ScheduleLength]);
        ref var at = ref MemoryMarshal.GetReference(blocks);
        for (var left = blocks.Length / AesCtr.BlockSize; left > 0;)
        {
            int last = (byte)counter;
            var count = counter < SharedColumn ? Math.Min(left, LastBytes - last) / InFlight * InFlight : 0;
            if (count > 0)
            {
                var common = TwoRounds(ref keys, CounterBlock(counter - (uint)last));
                for (var i = 0; i < count; i += InFlight)
                    ApplyEight<TUse>(ref keys, common, ref Unsafe.Add(ref keys, KeyCount + last + i), ref Unsafe.Add(ref at, i * AesCtr.BlockSize));
            }
            else
            {
                Use<TUse>(ref at, 0, EncryptOne(ref keys, CounterBlock(counter)));
                count = 1;
            }

            at = ref Unsafe.Add(ref at, count * AesCtr.BlockSize);
            counter = unchecked(counter + (uint)count);
            left -= count;
        }
    }

    /// <summary>Fills a schedule of <see cref="ScheduleLength"/>, all of which is as secret as the key.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void ExpandKey(ReadOnlySpan<byte> key, Span<Vector128<byte>> schedule)
    {
        MakeRoundKeys(key, schedule);
        var ofZero = TwoRounds(ref schedule[0], Vector128<byte>.Zero);
        for (var last = 0u; last < LastBytes; last++)
            schedule[KeyCount + (int)last] = TwoRounds(ref schedule[0], CounterBlock(last)) ^ ofZero;
    }

    /// <summary>FIPS 197, section 5.2. The instruction wants its round constant as an immediate, hence no loop.</summary>
    private static void MakeRoundKeys(ReadOnlySpan<byte> key, Span<Vector128<byte>> roundKeys)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(key.Length, AesCtr.KeySize);
        var last = Vector128.Create(key);
        roundKeys[0] = last;
        roundKeys[1] = last = NextKey(last, X86Aes.KeygenAssist(last, 0x01));
        roundKeys[2] = last = NextKey(last, X86Aes.KeygenAssist(last, 0x02));
        roundKeys[3] = last = NextKey(last, X86Aes.KeygenAssist(last, 0x04));
        roundKeys[4] = last = NextKey(last, X86Aes.KeygenAssist(last, 0x08));
        roundKeys[5] = last = NextKey(last, X86Aes.KeygenAssist(last, 0x10));
        roundKeys[6] = last = NextKey(last, X86Aes.KeygenAssist(last, 0x20));
        roundKeys[7] = last = NextKey(last, X86Aes.KeygenAssist(last, 0x40));
        roundKeys[8] = last = NextKey(last, X86Aes.KeygenAssist(last, 0x80));
        roundKeys[9] = last = NextKey(last, X86Aes.KeygenAssist(last, 0x1b));
        roundKeys[10] = NextKey(last, X86Aes.KeygenAssist(last, 0x36));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void ApplyEight<TUse>(ref Vector128<byte> keys, Vector128<byte> common, ref Vector128<byte> ofLastBytes, ref byte target)
        where TUse : struct, IKeystreamUse
    {
        var b0 = common ^ ofLastBytes;
        var b1 = common ^ Unsafe.Add(ref ofLastBytes, 1);
        var b2 = common ^ Unsafe.Add(ref ofLastBytes, 2);
        var b3 = common ^ Unsafe.Add(ref ofLastBytes, 3);
        var b4 = common ^ Unsafe.Add(ref ofLastBytes, 4);
        var b5 = common ^ Unsafe.Add(ref ofLastBytes, 5);
        var b6 = common ^ Unsafe.Add(ref ofLastBytes, 6);
        var b7 = common ^ Unsafe.Add(ref ofLastBytes, 7);
        for (var round = 3; round < Rounds; round++)
        {
            var key = Unsafe.Add(ref keys, round);
            b0 = X86Aes.Encrypt(b0, key);
            b1 = X86Aes.Encrypt(b1, key);
            b2 = X86Aes.Encrypt(b2, key);
            b3 = X86Aes.Encrypt(b3, key);
            b4 = X86Aes.Encrypt(b4, key);
            b5 = X86Aes.Encrypt(b5, key);
            b6 = X86Aes.Encrypt(b6, key);
            b7 = X86Aes.Encrypt(b7, key);
        }

        var last = Unsafe.Add(ref keys, Rounds);
        Use<TUse>(ref target, 0, X86Aes.EncryptLast(b0, last));
        Use<TUse>(ref target, 1, X86Aes.EncryptLast(b1, last));
        Use<TUse>(ref target, 2, X86Aes.EncryptLast(b2, last));
        Use<TUse>(ref target, 3, X86Aes.EncryptLast(b3, last));
        Use<TUse>(ref target, 4, X86Aes.EncryptLast(b4, last));
        Use<TUse>(ref target, 5, X86Aes.EncryptLast(b5, last));
        Use<TUse>(ref target, 6, X86Aes.EncryptLast(b6, last));
        Use<TUse>(ref target, 7, X86Aes.EncryptLast(b7, last));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Use<TUse>(ref byte target, nuint block, Vector128<byte> keystream)
        where TUse : struct, IKeystreamUse
    {
        var at = block * AesCtr.BlockSize;
        TUse.Apply(Vector128.LoadUnsafe(ref target, at), keystream).StoreUnsafe(ref target, at);
    }

    private static Vector128<byte> EncryptOne(ref Vector128<byte> keys, Vector128<byte> block)
    {
        block = TwoRounds(ref keys, block);
        for (var round = 3; round < Rounds; round++)
            block = X86Aes.Encrypt(block, Unsafe.Add(ref keys, round));
        return X86Aes.EncryptLast(block, Unsafe.Add(ref keys, Rounds));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<byte> CounterBlock(UInt128 counter) => Vector128.Create(
        BinaryPrimitives.ReverseEndianness((ulong)(counter >> 64)),
        BinaryPrimitives.ReverseEndianness((ulong)counter)).AsByte();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<byte> TwoRounds(ref Vector128<byte> keys, Vector128<byte> block) =>
        X86Aes.Encrypt(X86Aes.Encrypt(block ^ keys, Unsafe.Add(ref keys, 1)), Unsafe.Add(ref keys, 2));

    private static Vector128<byte> NextKey(Vector128<byte> key, Vector128<byte> assist)
    {
        key = Sse2.Xor(key, Sse2.ShiftLeftLogical128BitLane(key, 4));
        key = Sse2.Xor(key, Sse2.ShiftLeftLogical128BitLane(key, 8));
        return Sse2.Xor(key, Sse2.Shuffle(assist.AsInt32(), 0xff).AsByte());
    }
}
