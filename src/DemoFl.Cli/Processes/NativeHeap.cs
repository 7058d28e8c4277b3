using System.Runtime.InteropServices;

namespace DemoFl.Cli.Processes;

/// <summary>
/// What the runtime's compiler and OpenSSL allocate. The GNU C library keeps what they have freed wherever something in use lies above it.
/// </summary>
internal static class NativeHeap
{
    private static readonly MallocTrim? Found = NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "malloc_trim", out nint address)
        ? Marshal.GetDelegateForFunctionPointer<MallocTrim>(address)
        : null;

    private delegate int MallocTrim(nuint spareBytes);

    /// <summary>Gives free pages back to the system; nothing where the C library has no such call.</summary>
    public static void Trim() => Found?.Invoke(0);
}
