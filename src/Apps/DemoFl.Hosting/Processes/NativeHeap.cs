using System.Runtime.InteropServices;

namespace DemoFl.Hosting.Processes;

/// <summary>The native heap, used by the JIT compiler and OpenSSL. glibc retains freed memory that lies below a live allocation.</summary>
internal static class NativeHeap
{
    private static readonly MallocTrim? Found = NativeLibrary.TryGetExport(
        NativeLibrary.GetMainProgramHandle(),
        "malloc_trim",
        out nint address
    )
        ? Marshal.GetDelegateForFunctionPointer<MallocTrim>(address)
        : null;

    private delegate int MallocTrim(nuint spareBytes);

    /// <summary>Returns free pages to the OS. Does nothing if the C library lacks <c>malloc_trim</c>.</summary>
    public static void Trim() => Found?.Invoke(0);
}
