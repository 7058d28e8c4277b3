using System.Globalization;

namespace DemoFl.Market;

/// <summary>An Ethereum account address, normalised to lower case.</summary>
internal readonly record struct Account
{
    private const int Length = 42;

    private readonly string? _address;

    /// <exception cref="FormatException">The text is not an address.</exception>
    public Account(string address) =>
        _address = Is(address) ? address.ToLowerInvariant() : throw new FormatException("An account is 0x and 40 hexadecimal digits.");

    /// <summary>The address.</summary>
    public string Address => _address ?? "0x0000000000000000000000000000000000000000";

    /// <summary>Whether a text is an address.</summary>
    public static bool Is(string? text) =>
        text?.Length == Length
        && text.StartsWith("0x", StringComparison.OrdinalIgnoreCase)
        && IsHex(text.AsSpan(2, 20))
        && IsHex(text.AsSpan(22));

    /// <summary>The address.</summary>
    public override string ToString() => Address;

    /// <summary>Takes at most 32 digits, so an address is checked in halves.</summary>
    private static bool IsHex(ReadOnlySpan<char> digits) =>
        UInt128.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out _);
}
