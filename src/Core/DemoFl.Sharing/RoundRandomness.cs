using System.Security.Cryptography;

namespace DemoFl.Sharing;

/// <summary>
/// The secret randomness that changes a run's result: that of rounding and noise, and the run's id, which keys the rotation of compressed
/// updates. Keys and masks never come from here.
/// </summary>
internal static class RoundRandomness
{
    private static readonly AsyncLocal<Func<Action<Span<byte>>>?> Injected = new();

    /// <summary>Opens a stream of random bytes, which is the operating system's.</summary>
    public static Action<Span<byte>> Open() => Injected.Value is { } open ? open() : RandomNumberGenerator.Fill;

    /// <summary>Replaces the streams for the calling flow, in a test that compares two runs in every bit. No option leads here.</summary>
    internal static void Inject(Func<Action<Span<byte>>> open) => Injected.Value = open;
}
