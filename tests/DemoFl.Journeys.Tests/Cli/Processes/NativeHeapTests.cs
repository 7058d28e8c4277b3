using System.Runtime.InteropServices;
using DemoFl.Hosting.Processes;

namespace DemoFl.Cli.Tests.Processes;

[Slow]
public sealed class NativeHeapTests
{
    /// <summary>Below the C library's mmap threshold.</summary>
    private const int BlockBytes = 64 << 10;

    [LinuxFact]
    public void Trim_BlocksFreedBetweenOthers_TheirPagesLeaveTheProcess()
    {
        byte[] content = new byte[BlockBytes];
        nint[] blocks = [.. Enumerable.Range(0, 200).Select(_ => Marshal.AllocHGlobal(BlockBytes))];
        Array.ForEach(blocks, block => Marshal.Copy(content, 0, block, BlockBytes));
        nint[] freed = [.. blocks.Where((_, i) => i % 2 == 0)];
        Assert.All(freed, block => Assert.True(IsResident(block)));

        Array.ForEach(freed, Marshal.FreeHGlobal);
        NativeHeap.Trim();

        // Other threads may have taken some of them since.
        int kept = freed.Count(IsResident);
        Array.ForEach([.. blocks.Except(freed)], Marshal.FreeHGlobal);
        Assert.InRange(kept, 0, freed.Length / 2);
    }

    /// <summary>Whether the block's middle page is resident: the top bit of its 8-byte pagemap entry.</summary>
    private static bool IsResident(nint block)
    {
        using var pages = File.OpenHandle("/proc/self/pagemap");
        Span<byte> entry = stackalloc byte[sizeof(long)];
        RandomAccess.Read(pages, entry, (block + (BlockBytes / 2)) / Environment.SystemPageSize * (long)sizeof(long));
        return BitConverter.ToInt64(entry) < 0;
    }
}
