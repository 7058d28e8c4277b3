using DemoFl.Coordinator.Rounds;
using DemoFl.Node.Rounds;
using DemoFl.Sharing;

namespace DemoFl.Node.Tests.Rounds;

/// <summary>Real parties' vectors and real leaders' sums, added without a network and given to the server's check.</summary>
public sealed class ChecksumTests
{
    private const int Parties = 3;
    private const int Leaders = 2;

    /// <summary>Whole registers and a rest, in every ring.</summary>
    private const int Length = 67;

    /// <summary>The expected values come from the formula of docs/develop/formats.md, in Python's integers.</summary>
    [Theory]
    [InlineData(8, "c5d8b8187f3de8de32c399ee4f0db94391fe82223db778efd3fdb4a08ec11687")]
    [InlineData(16, "c5d8b8187f3d72c032c399ee4f0d6dc391fe82223db770e1d3fdb4a08ec1e110")]
    [InlineData(32, "c5d8b81809a9153f32c399ee03418a6c91fe822235a182dcd3fdb4a0591626ea")]
    [InlineData(64, "4f44e602cde57639e6f66acbf193c95389e88c078a0d49ee9e52c4ceec8fa2c9")]
    public void Write_KnownWords_IsTheDocumentedChecksumInAnyChunks(int ring, string expected)
    {
        var vector = new RingVector((RingWidth)ring, 1100);
        var lanes = new RingVector(RingWidth.Bits64, Lanes.Count + SumChecksum.Words);
        for (int i = 0; i < vector.Length; i++)
        {
            vector.SetAt(i, (i * i) + 1);
        }

        for (int i = 0; i < Lanes.Count; i++)
        {
            lanes.SetAt(i, i + 1);
        }

        SumChecksum.Write(vector, lanes);

        Assert.Equal(expected, Convert.ToHexStringLower(lanes.Bytes[(Lanes.Count * sizeof(long))..]));
        Assert.True(SumChecksum.Matches(vector.Ring, vector.Length, ReadInTwo, lanes.Bytes));

        void ReadInTwo(Action<long, ReadOnlySpan<byte>> take)
        {
            take(0, vector.Bytes[..40]);
            take(40, vector.Bytes[40..]);
        }
    }

    /// <summary>The intact sum passes in all 256 bits, so the checksum reveals nothing beyond that sum.</summary>
    [Theory]
    [InlineData(8, false)]
    [InlineData(16, false)]
    [InlineData(32, false)]
    [InlineData(64, false)]
    [InlineData(64, true)]
    public async Task Verified_AnyBitOfAVectorOrALeadersSumFlipped_IsRefused(int ring, bool hasNoise)
    {
        RoundOrder order = hasNoise
            ? OrderOf("private-training", new NoiseTerms(1 << 20, 9, 1, PrivacyUnit.Record))
            : Some.Spec(ring: ring, dimension: Length) with
            {
                HasChecksum = true,
            };
        var sent = await SendAsync(order, party => new RandomAnswer(party));
        Assert.Equal(order.LaneCount, Verified(order, sent).Lanes!.Length);

        foreach (var words in (RingVector[])[sent[0].Vector, sent[0].Lanes, sent[^1].Vector, sent[^1].Lanes])
        {
            ForEachFlip(words.Memory, () => Assert.Throws<UnusableSumException>(() => Verified(order, sent)));
        }
    }

    [Fact]
    public void Verified_AnyBitOfAPlainUpdateFlipped_CannotBeRead()
    {
        var order = Some.Spec(layout: Layout.Plain, dimension: Length) with { HasChecksum = true };
        var sent = Masked(order, new RandomAnswer(0), []);
        var check = new SumCheck(order, isBuiltIn: true, _ => { });
        int CounterBytes() => check.Verified(new RoundSum(1, null, null, [sent])).Answers[0].Lanes.Length;

        Assert.Equal(order.LaneCount * sizeof(long), CounterBytes());
        ForEachFlip(sent.Vector.Memory, () => Assert.Throws<UnusableSumException>(() => CounterBytes()));
        ForEachFlip(sent.Lanes.Memory, () => Assert.Throws<UnusableSumException>(() => CounterBytes()));
    }

    [Theory]
    [InlineData("cox-strict", true)]
    [InlineData("cox-strict", false)]
    [InlineData("trees", true)]
    [InlineData("trees", false)]
    public async Task Verified_ALeaderHasAWrongSeed_IsRefusedAlsoWithoutAChecksum(string subject, bool hasChecksum)
    {
        var order = OrderOf(subject) with { HasChecksum = hasChecksum };
        static PartyAnswer AnswerOf(int party) => new ExactAnswer([.. Enumerable.Repeat(party + 1L, Length)]);

        Assert.All(Verified(order, await SendAsync(order, AnswerOf)).Integers(), value => Assert.Equal(6, value));

        // The second half of a seed masks the counters, and only a checksum notices a fault in the first.
        for (int wrongByte = hasChecksum ? 0 : MaskSeed.Size / 2; wrongByte < MaskSeed.Size; wrongByte++)
        {
            var sent = await SendAsync(order, AnswerOf, wrongByte);
            Assert.Throws<UnusableSumException>(() => Verified(order, sent));
        }
    }

    [Fact]
    public async Task Verified_AProgramsOwnTaskWithoutAChecksum_MayUseTheCounters()
    {
        var order = OrderOf("trees") with { HasChecksum = false };
        var sent = await SendAsync(order, party => new RandomAnswer(party));

        Assert.NotEqual(0, Verified(order, sent, isBuiltIn: false).Lanes!.SignedAt(0));
    }

    [Fact]
    public void Request_TheSwitch_IsSignedAndStoredWithAClosingRound()
    {
        foreach (var order in (RoundOrder[])[OrderOf("trees"), Some.Spec() with { HasChecksum = true }])
        {
            var closing = new V1.RoundClosing();
            SubjectOrders.Put(closing, order);

            Assert.NotEqual((order with { HasChecksum = false }).Digest, order.Digest);
            Assert.Equal(order.Digest, SubjectOrders.In(closing)!.Digest);
        }
    }

    private static SubjectOrder OrderOf(string subject, NoiseTerms? noise = null)
    {
        var spec = Some.Spec();
        var terms = new SubjectTerms(subject, default, Length) { Noise = noise };
        return new(spec.Run, spec.Round, terms, spec.Layout, spec.Participants, Parties, spec.UploadDeadline, spec.CloseDeadline)
        {
            HasChecksum = true,
        };
    }

    private static void ForEachFlip(Memory<byte> bytes, Action check)
    {
        for (int bit = 0; bit < 8 * bytes.Length; bit++)
        {
            bytes.Span[bit / 8] ^= (byte)(1 << (bit % 8));
            check();
            bytes.Span[bit / 8] ^= (byte)(1 << (bit % 8));
        }
    }

    /// <summary>The parties' vectors, then the leaders' sums. The first leader may have a wrong byte in the first party's seed.</summary>
    private static async Task<List<Upload>> SendAsync(RoundOrder order, Func<int, PartyAnswer> answerOf, int? wrongByte = null)
    {
        List<Upload> sent = [];
        for (int party = 0; party < Parties; party++)
        {
            sent.Add(Masked(order, answerOf(party), [.. Enumerable.Range(0, Leaders).Select(leader => SeedOf(party, leader))]));
        }

        for (int leader = 0; leader < Leaders; leader++)
        {
            var seeds = Enumerable.Range(0, Parties).Select(party => SeedOf(party, leader, party + leader == 0 ? wrongByte : null));
            var (vector, lanes) = await new MaskSum(order, new SpareVectors(), LeaderNoise.For(order), default).OfAsync([.. seeds], []);
            sent.Add(new Upload(vector, lanes));
        }

        return sent;
    }

    private static Upload Masked(RoundOrder order, PartyAnswer answer, MaskSeed[] seeds)
    {
        var update = new OwnAnswer(order, answer, new SpareVectors()).Mask(seeds);
        var lanes = new RingVector(RingWidth.Bits64, order.SentLaneCount());
        lanes.AddAt(0, update.Lanes.Span);
        return new Upload(update.Words, lanes);
    }

    private static MaskSeed SeedOf(int party, int leader, int? wrongByte = null)
    {
        byte[] seed = Hash256.Of([(byte)party, (byte)leader]).ToArray();
        if (wrongByte is { } at)
        {
            seed[at] ^= 1;
        }

        return new MaskSeed(seed);
    }

    private static RoundSum Verified(RoundOrder order, List<Upload> sent, bool isBuiltIn = true)
    {
        var sum = new RingAggregate(order);
        foreach (var upload in sent)
        {
            sum.Vector.Add(upload.Vector);
            sum.Lanes.Add(upload.Lanes);
        }

        return new SumCheck(order, isBuiltIn, _ => { }).Verified(sum.Over(Parties));
    }

    private sealed record Upload(RingVector Vector, RingVector Lanes) : IOpenAnswer
    {
        ReadOnlySpan<byte> IOpenAnswer.Lanes => Lanes.Bytes;

        public void Read(Action<int, ReadOnlySpan<byte>> take) => take(0, Vector.Bytes);
    }

    /// <summary>Like the filler after an overflow, so that the sums wrap around.</summary>
    private sealed class RandomAnswer(int seed) : PartyAnswer
    {
        public override void Write(RingVector vector, RingVector lanes)
        {
            var random = new Random(seed);
            random.NextBytes(vector.Bytes);
            random.NextBytes(lanes.Bytes);
        }
    }
}
