using System.Numerics;
using System.Runtime.Intrinsics;

namespace DemoFl.Sharing.Prg;

/// <summary>What becomes of the bytes that a block of keystream meets. Types rather than delegates: each gets a loop of its own.</summary>
internal interface IKeystreamUse
{
    static abstract Vector128<byte> Apply(Vector128<byte> target, Vector128<byte> keystream);
}

/// <summary>The keystream replaces them.</summary>
internal readonly struct Overwrite : IKeystreamUse
{
    public static Vector128<byte> Apply(Vector128<byte> target, Vector128<byte> keystream) => keystream;
}

/// <summary>Its words are added to them.</summary>
internal readonly struct Adding<T> : IKeystreamUse
    where T : unmanaged, IBinaryInteger<T>
{
    public static Vector128<byte> Apply(Vector128<byte> target, Vector128<byte> keystream) => (target.As<byte, T>() + keystream.As<byte, T>()).AsByte();
}

/// <summary>Its words are subtracted from them.</summary>
internal readonly struct Subtracting<T> : IKeystreamUse
    where T : unmanaged, IBinaryInteger<T>
{
    public static Vector128<byte> Apply(Vector128<byte> target, Vector128<byte> keystream) => (target.As<byte, T>() - keystream.As<byte, T>()).AsByte();
}
