using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Microsoft.Win32.SafeHandles;

namespace DemoFl.Channels.Curve;

/// <summary>OpenSSL 3 bindings for ECDH. Functions that return an integer succeed with a value above 0.</summary>
internal static partial class Evp
{
    private const string Library = "libcrypto.so.3";

    /// <summary>Whether OpenSSL 3 is available and is also the runtime's own library.</summary>
    public static bool IsThere { get; } =
        OperatingSystem.IsLinux() && SafeEvpPKeyHandle.OpenSslVersion >> 28 == 3 && NativeLibrary.TryLoad(Library, out _);

    [LibraryImport(Library, EntryPoint = "EVP_PKEY_CTX_new_from_name", StringMarshalling = StringMarshalling.Utf8)]
    public static partial Context NewContext(nint library, string algorithm, nint properties);

    [LibraryImport(Library, EntryPoint = "EVP_PKEY_CTX_new")]
    public static partial Context NewContext(Key key, nint engine);

    [LibraryImport(Library, EntryPoint = "EVP_PKEY_paramgen_init")]
    public static partial int BeginParameters(Context context);

    [LibraryImport(Library, EntryPoint = "EVP_PKEY_CTX_set_group_name", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int SetCurve(Context context, string name);

    [LibraryImport(Library, EntryPoint = "EVP_PKEY_keygen_init")]
    public static partial int BeginKey(Context context);

    [LibraryImport(Library, EntryPoint = "EVP_PKEY_generate")]
    public static partial int Generate(Context context, ref nint key);

    [LibraryImport(Library, EntryPoint = "EVP_PKEY_get_octet_string_param", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Get(Key key, string name, Span<byte> value, nuint room, out nuint length);

    [LibraryImport(Library, EntryPoint = "EVP_PKEY_new")]
    public static partial Key NewKey();

    [LibraryImport(Library, EntryPoint = "EVP_PKEY_copy_parameters")]
    public static partial int CopyParameters(Key to, Key from);

    /// <summary>Fails for coordinates that are not below the prime, or not on the curve.</summary>
    [LibraryImport(Library, EntryPoint = "EVP_PKEY_set1_encoded_public_key")]
    public static partial int SetCheckedPoint(Key key, ReadOnlySpan<byte> point, nuint length);

    [LibraryImport(Library, EntryPoint = "EVP_PKEY_derive_init")]
    public static partial int BeginAgreement(Context context);

    [LibraryImport(Library, EntryPoint = "EVP_PKEY_derive_set_peer_ex")]
    public static partial int SetPeer(Context context, Key peer, int checkAgain);

    [LibraryImport(Library, EntryPoint = "EVP_PKEY_derive")]
    public static partial int Agree(Context context, Span<byte> secret, ref nuint length);

    /// <summary>Clears this thread's error queue.</summary>
    [LibraryImport(Library, EntryPoint = "ERR_clear_error")]
    public static partial void ClearErrors();

    [LibraryImport(Library, EntryPoint = "EVP_PKEY_free")]
    private static partial void FreeKey(nint key);

    [LibraryImport(Library, EntryPoint = "EVP_PKEY_CTX_free")]
    private static partial void FreeContext(nint context);

    /// <summary>An <c>EVP_PKEY</c>. Freeing it clears the private key.</summary>
    public sealed class Key() : SafeHandleZeroOrMinusOneIsInvalid(ownsHandle: true)
    {
        public Key(nint key)
            : this() => SetHandle(key);

        protected override bool ReleaseHandle()
        {
            FreeKey(handle);
            return true;
        }
    }

    /// <summary>An <c>EVP_PKEY_CTX</c>: one operation.</summary>
    public sealed class Context() : SafeHandleZeroOrMinusOneIsInvalid(ownsHandle: true)
    {
        protected override bool ReleaseHandle()
        {
            FreeContext(handle);
            return true;
        }
    }
}
