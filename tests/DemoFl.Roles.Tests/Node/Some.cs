using System.Security.Cryptography;

namespace DemoFl.Node.Tests;

/// <summary>Values that a test needs and does not care about.</summary>
internal static class Some
{
    public static readonly RunId Run = new(7);

    public static Nonce Nonce() => new(new Hash256(RandomNumberGenerator.GetBytes(Hash256.Size)));

    public static NodeId Node(int number) => new(Hash256.Of(BitConverter.GetBytes(number)));

    public static RoundSpec Spec(
        ulong round = 1, Layout layout = Layout.Masked, int ring = 32, double clip = 0.5, int dimension = 15, int parties = 3, uint maxSamples = 100) => new(
        Run, new Round(round), default, layout, Rules.Encoding with { RingBits = ring, Clip = clip, MaxSampleCount = maxSamples }, Rules.PlanOf(dimension),
        [.. Enumerable.Range(0, parties).Select(Node).OrderBy(n => n.Value)], 3, TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(30));
}
