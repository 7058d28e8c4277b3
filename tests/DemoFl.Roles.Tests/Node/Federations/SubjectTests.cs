namespace DemoFl.Node.Tests.Federations;

/// <summary>Real federations with a non-training task: exact sums, each depending on the previous round's.</summary>
[Slow]
public sealed class SubjectTests
{
    private const int Rounds = 4;
    private static readonly long[] Numbers = [3, -70_000_000_000, 11, 5];

    [Theory]
    [InlineData(Layout.Masked)]
    [InlineData(Layout.Rotating)]
    [InlineData(Layout.Plain)]
    internal async Task Run_OfAChain_AnswersEachTimeWhatTheLastSumAsks(Layout layout)
    {
        await using var federation = await Federation.StartAsync(JobOf(Rules.Of(nodes: 4, Rounds, layout)));
        JoinAll(federation);
        await federation.CompleteAsync();

        Assert.Equal(Link.End, await ResultAsync(federation));
        Assert.Equal([1, 2, 3, 1], federation.Events.All.OfType<CoordinatorEvent.RoundStarted>().Select(e => e.Spec.Length));
        Assert.All(federation.Reports.All, r => Assert.Equal(("chain", 4), (r.Subject, r.Intersection)));
    }

    /// <summary>
    /// The next request derives only from committed state. The party set is fixed, so the server waits until all have reconnected.
    /// </summary>
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Run_ServerCrashesBetweenACommitAndTheNextOpening_ContinuesFromWhatWasCommitted(ulong round)
    {
        IdentityKey[] keys = [.. Numbers.Select(_ => IdentityKey.Create())];
        await using var federation = await Federation.StartAsync(JobOf(Rules.Of(nodes: 4, Rounds), keys));
        var struck = federation.StrikeServerAsync(happened => happened is CoordinatorEvent.Committed m && m.Round == new Round(round));
        JoinAll(federation, keys);
        await struck;
        await federation.ReviveServerAsync();
        await federation.CompleteAsync();

        Assert.Equal(Link.End, await ResultAsync(federation));
    }

    [Fact]
    public async Task Node_WhoseOwnerHasNotAllowedTheTask_MayLeadAndIsNoParty()
    {
        await using var federation = await Federation.StartAsync(JobOf(Rules.Of(nodes: 4, rounds: 1)));
        var shy = federation.Join("shy", StubTrainer.Moving((_, _) => 0, 1));
        foreach (long number in Numbers[..3])
        {
            federation.Join($"n{number:x}", StubTrainer.Moving((_, _) => 0, 1), o => o with { Subjects = Answering(number) });
        }

        var declined = await shy.Events.WhenAsync<NodeEvent.Declined>();
        await federation.CompleteAsync();

        Assert.Contains("start the node with --allow chain", declined.Reason, StringComparison.Ordinal);
        Assert.Equal("its owner has not allowed 'chain'", (await federation.Events.WhenAsync<CoordinatorEvent.Refused>()).Reason);
        Assert.Equal(3, Assert.Single(federation.Reports.All).Intersection);
    }

    [Fact]
    public async Task Node_AskedForASumBelowTheJobsKMin_Declines()
    {
        IdentityKey[] three = [IdentityKey.Create(), IdentityKey.Create(), IdentityKey.Create()];
        var rules = Rules.Of(nodes: 4, rounds: 1) with { KMin = 4 };
        await using var federation = await Federation.StartAsync(JobOf(rules, three));
        JoinAll(federation, three);

        var declined = await federation.Members[0].Events.WhenAsync<NodeEvent.Declined>();

        Assert.Contains("the round has k-min 3", declined.Reason, StringComparison.Ordinal);
    }

    private static Job JobOf(CoordinatorRules rules, params IdentityKey[] parties) =>
        Job.Of("chain", new Chain(rules.Rounds, parties), new Link(0, 1).ToState(), longestAnswer: 3, rules);

    private static void JoinAll(Federation federation, params IdentityKey[] keys) =>
        federation.JoinAll(Numbers.Length, (o, i) =>
            o with
            {
                Subjects = Answering(Numbers[i]),
                Key = keys.ElementAtOrDefault(i) ?? o.Key,
            }
        );

    private static Dictionary<string, IPartySubject> Answering(long number) => new() { ["chain"] = new ChainParty(number) };

    private static async Task<long> ResultAsync(Federation federation) =>
        Link.In(await File.ReadAllBytesAsync(federation.Server.NewestCheckpoint!)).Value;

    /// <summary>The round count and the last round's sum.</summary>
    private sealed record Link(int Round, long Value)
    {
        /// <summary>Each party fills its vector with its number times the last sum; the elements are then added up.</summary>
        public static readonly long End = Enumerable
            .Range(0, Rounds)
            .Aggregate(1L, (value, round) => unchecked(LengthOf(round) * Numbers.Sum(n => n * (value % 1000))));

        public int Length => LengthOf(Round);

        public static Link In(ReadOnlySpan<byte> bytes) => new(BitConverter.ToInt32(bytes), BitConverter.ToInt64(bytes[4..]));

        public SubjectState ToState() => new((byte[])[.. BitConverter.GetBytes(Round), .. BitConverter.GetBytes(Value)]);

        private static int LengthOf(int round) => (round % 3) + 1;
    }

    private sealed class Chain(int rounds, IdentityKey[] parties) : IRoundSubject
    {
        public string Name => "chain";

        public NextStep Next(SubjectState state)
        {
            var link = Link.In(state.Content.Span);
            return link.Round == rounds
                ? new NextStep.End(true, $"the chain ends with {link.Value}")
                : new NextStep.Ask(
                    new SubjectQuestion(new SubjectTerms(Name, state.Hash, link.Length))
                    {
                        Exactly = [.. parties.Select(p => new NodeId(new Hash256(p.Id.Span)))],
                    }
                );
        }

        public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum) =>
            new(new Link(Link.In(state.Content.Span).Round + 1, sum.Integers().Sum()).ToState(), new RoundTotals(0, 0, 0, 0, 0));

        public SubjectReport Show(SubjectState state) => new();
    }

    private sealed class ChainParty(long number) : IPartySubject
    {
        public string? Objection(RoundOrder order) => null;

        public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
        {
            var link = Link.In((await content.BytesAsync(cancellation)).Span);
            return new ExactAnswer([.. Enumerable.Repeat(number * (link.Value % 1000), order.Length)]);
        }

        public void Committed(RoundOrder order, int parties, RoundTotals totals) { }
    }
}
