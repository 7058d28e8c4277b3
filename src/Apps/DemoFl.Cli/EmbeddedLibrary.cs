using System.Runtime.InteropServices;
using System.Runtime.Loader;
using DemoFl.Storage;

namespace DemoFl.Cli;

/// <summary>Loads the native libraries embedded in the single-file executable on first use, leaving nothing on disk.</summary>
internal static class EmbeddedLibrary
{
    /// <summary>Registers a fallback resolver for libraries that the runtime cannot find.</summary>
    public static void Offer() => AssemblyLoadContext.Default.ResolvingUnmanagedDll += (_, name) => Load(name);

    /// <summary>Returns the library's handle, or zero if none of that name is embedded.</summary>
    private static nint Load(string name)
    {
        using var content = typeof(EmbeddedLibrary).Assembly.GetManifestResourceStream(name);
        if (content is null)
        {
            return 0;
        }

        // Memory comes first, because the temporary folder may be read-only or mounted noexec.
        if (AnonymousFile.TryCreate(name) is { } memory)
        {
            using var stream = new FileStream(memory, FileAccess.Write, bufferSize: 0);
            content.CopyTo(stream);
            if (NativeLibrary.TryLoad($"/proc/self/fd/{memory.DangerousGetHandle()}", out nint library))
            {
                // The descriptor stays open: the loader would take another library under the same path for this one.
                memory.SetHandleAsInvalid();
                return library;
            }

            content.Position = 0;
        }

        // A private folder prevents other users from swapping the library. The file can be deleted once it is loaded.
        var folder = Directory.CreateTempSubdirectory("demofl-");
        try
        {
            string path = Path.Combine(folder.FullName, name);
            using (var file = File.Create(path))
            {
                content.CopyTo(file);
            }

            return NativeLibrary.Load(path);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
