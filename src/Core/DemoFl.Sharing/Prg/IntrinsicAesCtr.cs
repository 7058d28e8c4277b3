using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Security.Cryptography;

namespace DemoFl.Sharing.Prg;

/// <summary>The keystream by the processor's AES instructions.</summary>
internal sealed class IntrinsicAesCtr : AesCtr
{
    // Pinned so that the collector leaves no copies of the key behind.
    private readonly Vector128<byte>[] _schedule = GC.AllocateArray<Vector128<byte>>(AesBlocks.ScheduleLength, pinned: true);

    public IntrinsicAesCtr(ReadOnlySpan<byte> key, UInt128 initialCounter)
        : base(initialCounter) => AesBlocks.ExpandKey(key, _schedule);

    protected override void WriteBlocks(UInt128 counter, Span<byte> blocks) => AesBlocks.Apply<Overwrite>(_schedule, counter, blocks);

    protected override void DisposeKey() => CryptographicOperations.ZeroMemory(MemoryMarshal.AsBytes(_schedule.AsSpan()));
}
