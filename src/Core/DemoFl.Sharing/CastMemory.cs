using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace DemoFl.Sharing;

/// <summary>Reinterprets memory as another element type, as <see cref="MemoryMarshal"/> does for spans.</summary>
internal sealed class CastMemory<TFrom, TTo>(Memory<TFrom> source) : MemoryManager<TTo>
    where TFrom : unmanaged
    where TTo : unmanaged
{
    public override Span<TTo> GetSpan() => MemoryMarshal.Cast<TFrom, TTo>(source.Span);

    public override unsafe MemoryHandle Pin(int elementIndex = 0)
    {
        var pinned = source.Pin();
        return new MemoryHandle(Unsafe.Add<TTo>(pinned.Pointer, elementIndex), pinnable: new SourcePin(pinned));
    }

    public override void Unpin() { }

    protected override void Dispose(bool disposing) { }

    private sealed class SourcePin(MemoryHandle pinned) : IPinnable
    {
        public MemoryHandle Pin(int elementIndex) => throw new NotSupportedException();

        public void Unpin() => pinned.Dispose();
    }
}
