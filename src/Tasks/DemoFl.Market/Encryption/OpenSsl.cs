using System.Runtime.InteropServices;

namespace DemoFl.Market;

/// <summary>Bindings to the BIGNUM functions of libcrypto, the library that the runtime already uses for cryptography.</summary>
internal static unsafe class OpenSsl
{
    private static readonly nint Library = ((string[])["libcrypto.so.3", "libcrypto.so.1.1", "libcrypto.so", "libcrypto.3.dylib"])
        .Select(name => NativeLibrary.TryLoad(name, out nint found) ? found : 0)
        .FirstOrDefault(found => found != 0);

    /// <summary>Whether the library and all required functions are available.</summary>
    public static bool IsThere { get; } =
        Library != 0
        && (
            (string[])
                [
                    "BN_new",
                    "BN_clear_free",
                    "BN_lebin2bn",
                    "BN_bn2lebinpad",
                    "BN_CTX_new",
                    "BN_CTX_free",
                    "BN_mod_exp_mont_consttime",
                    "BN_mod_inverse",
                    "BN_MONT_CTX_new",
                    "BN_MONT_CTX_set",
                    "BN_MONT_CTX_free",
                    "BN_to_montgomery",
                    "BN_mod_mul_montgomery",
                ]
        ).All(function => NativeLibrary.TryGetExport(Library, function, out _));

    public static readonly delegate* unmanaged<nint> NewNumber = (delegate* unmanaged<nint>)At("BN_new");
    public static readonly delegate* unmanaged<nint, void> FreeNumber = (delegate* unmanaged<nint, void>)At("BN_clear_free");

    /// <summary>Arguments: source, length, result (0 allocates one).</summary>
    public static readonly delegate* unmanaged<byte*, int, nint, nint> Read = (delegate* unmanaged<byte*, int, nint, nint>)At(
        "BN_lebin2bn"
    );

    /// <summary>Arguments: number, destination, length.</summary>
    public static readonly delegate* unmanaged<nint, byte*, int, int> Write = (delegate* unmanaged<nint, byte*, int, int>)At(
        "BN_bn2lebinpad"
    );

    public static readonly delegate* unmanaged<nint> NewScratch = (delegate* unmanaged<nint>)At("BN_CTX_new");
    public static readonly delegate* unmanaged<nint, void> FreeScratch = (delegate* unmanaged<nint, void>)At("BN_CTX_free");

    /// <summary>Allocates a Montgomery context.</summary>
    public static readonly delegate* unmanaged<nint> NewMontgomery = (delegate* unmanaged<nint>)At("BN_MONT_CTX_new");

    /// <summary>Arguments: Montgomery context, modulus, BN_CTX.</summary>
    public static readonly delegate* unmanaged<nint, nint, nint, int> SetMontgomery = (delegate* unmanaged<nint, nint, nint, int>)At(
        "BN_MONT_CTX_set"
    );

    public static readonly delegate* unmanaged<nint, void> FreeMontgomery = (delegate* unmanaged<nint, void>)At("BN_MONT_CTX_free");

    /// <summary>Arguments: result, base, exponent, modulus, BN_CTX, Montgomery context.</summary>
    public static readonly delegate* unmanaged<nint, nint, nint, nint, nint, nint, int> Power = (delegate* unmanaged<
        nint,
        nint,
        nint,
        nint,
        nint,
        nint,
        int>)At("BN_mod_exp_mont_consttime");

    /// <summary>Arguments: result, number, modulus, BN_CTX. Returns 0 if there is no inverse.</summary>
    public static readonly delegate* unmanaged<nint, nint, nint, nint, nint> Invert = (delegate* unmanaged<nint, nint, nint, nint, nint>)At(
        "BN_mod_inverse"
    );

    /// <summary>Arguments: result, number, Montgomery context, BN_CTX.</summary>
    public static readonly delegate* unmanaged<nint, nint, nint, nint, int> Enter = (delegate* unmanaged<nint, nint, nint, nint, int>)At(
        "BN_to_montgomery"
    );

    /// <summary>Arguments: result, a, b, Montgomery context, BN_CTX.</summary>
    public static readonly delegate* unmanaged<nint, nint, nint, nint, nint, int> Multiply = (delegate* unmanaged<
        nint,
        nint,
        nint,
        nint,
        nint,
        int>)At("BN_mod_mul_montgomery");

    private static nint At(string function) => Library != 0 && NativeLibrary.TryGetExport(Library, function, out nint found) ? found : 0;
}
