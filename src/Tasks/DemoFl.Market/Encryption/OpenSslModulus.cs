using System.Numerics;
using System.Security.Cryptography;

namespace DemoFl.Market;

/// <summary>Modular arithmetic by OpenSSL. Operands are copied in and out, which costs far less than the arithmetic.</summary>
internal sealed unsafe class OpenSslModulus : Modulus
{
    private readonly int _bytes;
    private readonly nint _modulus;
    private readonly nint _montgomery = OpenSsl.NewMontgomery();

    public OpenSslModulus(BigInteger value)
        : base(value)
    {
        _bytes = value.GetByteCount(isUnsigned: true);
        _modulus = Copy(value);
        nint scratch = OpenSsl.NewScratch();
        bool isSet = OpenSsl.SetMontgomery(_montgomery, _modulus, scratch) == 1;
        OpenSsl.FreeScratch(scratch);
        if (!isSet)
        {
            throw new ArgumentException("The modulus must be odd.", nameof(value));
        }
    }

    ~OpenSslModulus()
    {
        OpenSsl.FreeMontgomery(_montgomery);
        OpenSsl.FreeNumber(_modulus);
    }

    public override BigInteger Power(BigInteger number, BigInteger exponent)
    {
        nint power = Copy(exponent);
        try
        {
            return Compute(number, (result, scratch) => OpenSsl.Power(result, result, power, _modulus, scratch, _montgomery) == 1)
                ?? throw Failed();
        }
        finally
        {
            OpenSsl.FreeNumber(power);
        }
    }

    public override BigInteger Invert(BigInteger number) =>
        Compute(number, (result, scratch) => OpenSsl.Invert(result, result, _modulus, scratch) != 0) ?? throw NoInverse();

    public override Residue Enter(BigInteger number) =>
        new(Compute(number, (result, scratch) => OpenSsl.Enter(result, result, _montgomery, scratch) == 1) ?? throw Failed());

    public override BigInteger Leave(Residue number) => Multiply(number, new Residue(BigInteger.One)).Form;

    public override Residue Multiply(Residue number, int squarings, ReadOnlySpan<Residue> factors)
    {
        nint scratch = OpenSsl.NewScratch(),
            product = Copy(number.Form),
            next = OpenSsl.NewNumber();
        try
        {
            bool isDone = true;
            for (int i = 0; i < squarings; i++)
            {
                isDone &= OpenSsl.Multiply(product, product, product, _montgomery, scratch) == 1;
            }

            foreach (var factor in factors)
            {
                isDone &= OpenSsl.Multiply(product, product, Copy(factor.Form, next), _montgomery, scratch) == 1;
            }

            return new Residue(isDone ? Take(product) : throw Failed());
        }
        finally
        {
            OpenSsl.FreeNumber(next);
            OpenSsl.FreeNumber(product);
            OpenSsl.FreeScratch(scratch);
            GC.KeepAlive(this);
        }
    }

    private static CryptographicException Failed() => new("An OpenSSL big-number operation failed.");

    /// <param name="value">The value to copy.</param>
    /// <param name="to">The destination BIGNUM; 0 allocates one.</param>
    private static nint Copy(BigInteger value, nint to = 0)
    {
        Span<byte> bytes = stackalloc byte[value.GetByteCount(isUnsigned: true)];
        value.TryWriteBytes(bytes, out _, isUnsigned: true);
        fixed (byte* from = bytes)
        {
            return OpenSsl.Read(from, bytes.Length, to);
        }
    }

    private BigInteger Take(nint number)
    {
        Span<byte> bytes = stackalloc byte[_bytes];
        fixed (byte* to = bytes)
        {
            return OpenSsl.Write(number, to, _bytes) == _bytes ? new BigInteger(bytes, isUnsigned: true) : throw Failed();
        }
    }

    /// <summary>Runs an in-place operation on a native copy of a number; null if it fails.</summary>
    private BigInteger? Compute(BigInteger number, Func<nint, nint, bool> operation)
    {
        nint scratch = OpenSsl.NewScratch(),
            result = Copy(number);
        try
        {
            return operation(result, scratch) ? Take(result) : null;
        }
        finally
        {
            OpenSsl.FreeNumber(result);
            OpenSsl.FreeScratch(scratch);
            GC.KeepAlive(this);
        }
    }
}
