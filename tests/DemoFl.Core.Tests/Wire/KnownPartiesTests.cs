using System.Collections.Immutable;

namespace DemoFl.Wire.Tests;

/// <summary>Delta encoding of party lists between consecutive rounds.</summary>
[Collection(nameof(AloneCollection))]
public sealed class KnownPartiesTests
{
    private static readonly ImmutableArray<NodeId> All = [.. Enumerable.Range(1, 20).Select(i => Samples.Node(i)).OrderBy(n => n.Value)];

    private static readonly SubjectOrder RollCall = new(
        Samples.Run,
        new Round(42),
        new SubjectTerms("roll-call", Samples.Hash("content"), 1),
        Layout.Masked,
        All,
        3,
        TimeSpan.FromSeconds(60),
        TimeSpan.FromSeconds(30)
    );

    public static TheoryData<string, int[], int[]> Steps =>
        new()
        {
            { "nobody", [], [] },
            { "the first has gone", [], [0] },
            { "the last has gone", [], [19] },
            { "some have gone", [], [3, 4, 9] },
            { "the first has come", [0], [] },
            { "the last has come", [19], [] },
            { "some have come and some have gone", [0, 5, 6], [1, 7, 19] },
            { "one in the place of another", [5], [6] },
        };

    [Theory]
    [MemberData(nameof(Steps))]
    public void Told_PartiesThatComeAndGo_IsUnderstoodByANodeThatHeardTheLastRound(string what, int[] absentBefore, int[] absentNow)
    {
        var before = Without(absentBefore);
        var now = Without(absentNow);
        foreach (var order in new RoundOrder[] { Samples.Spec with { Participants = now }, RollCall with { Participants = now } })
        {
            var frame = ServerFrames.ToWire(new ServerMessage.RoundOpened(order), Samples.Run, Samples.Sign);
            var changes = V1.ServerFrame.Parser.ParseFrom(KnownParties.Told(frame, now, before)!.ToByteArray());
            var all = V1.ServerFrame.Parser.ParseFrom(KnownParties.Told(frame, now).ToByteArray());

            Assert.True(changes.CalculateSize() < all.CalculateSize() - (10 * Hash256.Size), what);
            Assert.All([changes, all], told =>
            {
                var heard = (ServerMessage.RoundOpened)ServerFrames.FromWire(told, Samples.Run, before, Samples.Verify);
                Assert.Equal(now.AsEnumerable(), heard.Spec.Participants.AsEnumerable());
                Assert.Equal(order.Digest, heard.Spec.Digest);
            });
        }
    }

    /// <summary>The second round arrives as a delta. A node that received a different frame does not share the result.</summary>
    [Fact]
    public void FromWire_NodesOfAProcessThatAreToldTheSame_ShareTheRoundRequest()
    {
        var first = KnownParties.Told(Opened(All), All);
        var one = Heard(first, All);
        var other = Heard(V1.ServerFrame.Parser.ParseFrom(first.ToByteArray()), []);
        Assert.Same(one, other);

        var now = Without([2]);
        var changes = KnownParties.Told(Opened(now), now, All)!;
        Assert.Same(Heard(changes, one.Participants), Heard(changes.Clone(), other.Participants));
        Assert.NotSame(Heard(changes, one.Participants), Heard(changes, All));

        var forged = changes.Clone();
        forged.RoundOpened.Signature = Google.Protobuf.ByteString.CopyFromUtf8("forged");
        changes.RoundOpened.Round++;
        Assert.Contains("not signed", Refusal(changes, All), StringComparison.Ordinal);
        Assert.Contains("not signed", Refusal(forged, one.Participants), StringComparison.Ordinal);

        static RoundOrder Heard(V1.ServerFrame frame, ImmutableArray<NodeId> before) =>
            ((ServerMessage.RoundOpened)ServerFrames.FromWire(frame, Samples.Run, before, Samples.Verify)).Spec;
    }

    [Fact]
    public void Told_MostPartiesAreOthers_IsNothing() =>
        Assert.Null(KnownParties.Told(Opened(All), All, Without([.. Enumerable.Range(0, 11)])));

    /// <summary>The signature is over all parties.</summary>
    [Fact]
    public void FromWire_ANodeThatHeardOfOtherParties_IsRefused()
    {
        var changes = KnownParties.Told(Opened(All), All, All)!;
        Assert.Contains("not signed", Refusal(changes, Without([7])), StringComparison.Ordinal);
        Assert.Contains("not signed", Refusal(changes, []), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(20u)]
    [InlineData(uint.MaxValue)]
    [InlineData(3u, 3u)]
    [InlineData(4u, 3u)]
    public void FromWire_InvalidIndices_AreRefused(params uint[] gone)
    {
        var changes = KnownParties.Told(Opened(All), All, All)!;
        changes.Changes.Gone.AddRange(gone);
        Assert.Contains("party_changes.gone", Refusal(changes, All), StringComparison.Ordinal);
    }

    [Fact]
    public void FromWire_PartOfAnId_IsRefused()
    {
        var told = KnownParties.Told(Opened(All), All);
        told.Changes.Come = Google.Protobuf.ByteString.CopyFrom(told.Changes.Come.Span[..^1]);
        Assert.Contains("party_changes.come", Refusal(told, []), StringComparison.Ordinal);
    }

    private static ImmutableArray<NodeId> Without(int[] indices) => [.. All.Where((_, i) => !indices.Contains(i))];

    private static V1.ServerFrame Opened(ImmutableArray<NodeId> parties) =>
        ServerFrames.ToWire(new ServerMessage.RoundOpened(Samples.Spec with { Participants = parties }), Samples.Run, Samples.Sign);

    private static string Refusal(V1.ServerFrame frame, ImmutableArray<NodeId> before) =>
        Assert.Throws<WireFormatException>(() => ServerFrames.FromWire(frame, Samples.Run, before, Samples.Verify)).Message;
}
