using System.Collections.Immutable;
using System.Runtime.InteropServices;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;

namespace DemoFl.Learning.Tests.Subjects;

/// <summary>
/// A job gives the models that the first release gave for it, byte for byte: these hashes are that release's, for the same answers and
/// rounding bits.
/// </summary>
public sealed class SameModelTests
{
    [Theory]
    [InlineData(16, ServerMethod.None, "655ba5c98a9f0abcbee88a7ee644c7f8a114b5bb9e0f9b2a76286f6e644a5aab")]
    [InlineData(32, ServerMethod.None, "5e793e365ad25ee04c01682a5460d1c5e240e36086874438eb2a24a9be1d342b")]
    [InlineData(64, ServerMethod.None, "a2ec59a3156edb444e4725f4e402d22cc06e29f674c7db97afee4fb222854de6")]
    [InlineData(32, ServerMethod.Momentum, "ac6687245377af5724586709dc5764ef2a9beca038ee3505964f02f89b51d3fb")]
    [InlineData(32, ServerMethod.Adam, "67274ecf86c927065040e12795fde275b7f8cef929f3484c284770fb5959f072")]
    [InlineData(32, ServerMethod.Yogi, "c114f6300a9d8b4913abf979629f59c1f2cbef031c912ad79fc27eea58653bea")]
    internal void Take_ThreeRoundsOfMaskedSums_GivesTheFirstReleasesModel(int ring, ServerMethod method, string expected)
    {
        float[] start = [.. Enumerable.Range(0, 100).Select(i => (i - 50) / 64f)];
        var spec = FixedSums.Spec(ring, new ServerStep(method, 0.5, 0.9, 0.99, 0.001), start.Length);
        var rules = new CoordinatorRules(
            spec.Run,
            3,
            ElectionMode.First,
            default,
            default,
            3,
            1,
            3,
            spec.Layout,
            spec.Encoding,
            spec.Training,
            spec.UploadDeadline,
            spec.CloseDeadline,
            3
        );
        var layout = new ParameterLayout([new TensorShape("w", [start.Length])]);
        var state = new TrainingState(
            MemoryMarshal.AsBytes(start.AsSpan()).ToArray(),
            0,
            new ClipState(0.5, 0),
            Moments.Begin(spec.Training.Server, layout),
            null
        );
        var run = new TrainingRun(rules);
        for (int round = 0; round < 3; round++)
        {
            var (vector, lanes) = FixedSums.Of(spec, state.Parameters, round);
            state = (TrainingState)run.Take(state, spec, new RoundSum(3, vector, lanes, [])).State;
        }

        Assert.Equal(expected, state.Hash.ToString());
    }

    /// <summary>Three parties' updates as a round gets them: the sum is the same whatever the masks were.</summary>
    private static class FixedSums
    {
        public static RoundSpec Spec(int ring, ServerStep server, int dimension)
        {
            ImmutableArray<NodeId> parties = [.. Enumerable.Range(1, 3).Select(i => new NodeId(Hash256.Of([(byte)i])))];
            var encoding = new EncodingRules(ring, 0.5, 1000, Lanes.LossFractionBits, 0.001, 1000);
            var plan = new TrainingPlan("external", dimension, 1, 32, 0.05, 0, 0, 1, Server: server);
            return new RoundSpec(
                new RunId(1),
                new Round(1),
                default,
                Layout.Masked,
                encoding,
                plan,
                parties,
                3,
                TimeSpan.FromSeconds(1),
                TimeSpan.FromSeconds(1)
            );
        }

        public static (RingVector Vector, RingVector Lanes) Of(RoundSpec spec, ReadOnlySpan<float> model, int round)
        {
            var encoding = new Sharing.Encoding((RingWidth)spec.Encoding.RingBits, 3, spec.Encoding.Clip, spec.Encoding.MaxSampleCount);
            var sum = new RingVector(encoding.Ring, model.Length);
            var lanes = new RingVector(RingWidth.Bits64, Lanes.Count);
            for (int party = 0; party < 3; party++)
            {
                float[] after = model.ToArray();
                for (int i = 0; i < after.Length; i++)
                {
                    after[i] += ((((7 * i) + (13 * party) + (3 * round)) % 41) - 20) / 512f;
                }

                uint count = new uint[] { 10, 250, 1000 }[party];
                var own = new RingVector(encoding.Ring, model.Length);
                var encoded = FixedPoint.EncodeDelta(model, after, encoding.Weight(count), encoding, new CountingBytes(), own);
                sum.Add(own);
                lanes.Add(new Lanes(count, (ulong)encoded.ClippedCount, 1.5, 7, 10).ToVector());
            }

            return (sum, lanes);
        }
    }

    private sealed class CountingBytes : IRoundingSource
    {
        private byte _next;

        public void Fill(Span<byte> bytes)
        {
            for (int i = 0; i < bytes.Length; i++)
            {
                _next = (byte)((5 * _next) + 17);
                bytes[i] = _next;
            }
        }
    }
}
