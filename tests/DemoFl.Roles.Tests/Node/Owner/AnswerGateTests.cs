using DemoFl.Consent;
using DemoFl.Node.Owner;
using DemoFl.Node.Tests.Trainers;
using DemoFl.Privacy;
using DemoFl.Trees;

namespace DemoFl.Node.Tests.Owner;

public sealed class AnswerGateTests : FolderTests
{
    private static readonly IdentityKey Key = IdentityKey.Create();
    private static readonly PrivacyBudget Budget = new(1, 1e-5);
    private static readonly NoiseTerms Noise = GaussianRounds.Calibrate(Budget, rounds: 2, blankRounds: 1)!;
    private static readonly JobTerms Exact = FakeTrainer.Job;

    private readonly NodeOptions _options = new()
    {
        Server = new Uri("http://127.0.0.1"),
        Name = "alice",
        Key = Key,
        Trust = new FirstUseTrust(),
        Trainer = StubTrainer.Steady(),
        Incarnation = Member.NewIncarnation(),
    };

    [Theory]
    [InlineData(null, "Training ByName WithoutLevel Strict Dp Approved")]
    [InlineData("audited", "Training ByName Audited Strict Dp Approved")]
    [InlineData("strict", "Training ByName Strict Dp Approved")]
    [InlineData("dp", "Dp")]
    public void Level_OfAnOwner_AcceptsItselfAndStrongerOnes(string? level, string accepted)
    {
        var policy = new OwnerPolicy { Levels = ProtectionLevels.Names.Where(n => n.Key == level).ToDictionary(_ => "", n => n.Value) };
        bool Accepts(Protection protection) =>
            !policy.Refuses(JobFacts.Of(TrainingDeclarations.Averaging with { Protection = protection }, Layout.Masked)).Any();

        Assert.Equal(accepted, string.Join(' ', Enum.GetValues<Protection>().Where(Accepts)));
    }

    [Fact]
    public async Task Node_ThatJoinedWithAnEpsilon_RefusesTheServersNextJobWithoutOne()
    {
        var rules = Rules.Of(nodes: 3, rounds: 3);
        var trainer = new EmbeddedTrainer("alice", new Dataset(Rules.Model.Input, 3, [1, 2, 3, 4], [0]), new SemaphoreSlim(1));
        await using var first = await Federation.StartAsync(rules with { Noise = Noise });
        int port = first.Address.Port;
        var struck = first.StrikeServerAsync(happened => happened is CoordinatorEvent.Committed);
        var nodes = first.JoinAll([trainer, trainer, trainer]);
        await struck;

        await using var second = await Federation.StartAsync(rules, with: settings => settings with { Port = port });
        foreach (var node in nodes)
        {
            var refusal = await Assert.ThrowsAsync<NodeRefusedException>(() => node.Completion);
            Assert.Contains("--allow training", refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Latch_InAFolder_SurvivesARestartForItsDatasetUnlessTrainingIsAllowed()
    {
        NodeOptions Restarted() => _options with { EpsilonLatch = EpsilonLatch.In(Folder["state"]), Dataset = "trial" };
        NodeGate.Of(Restarted()).Enter(Exact.Facts());
        Assert.Null(AtJoin(Restarted(), Exact));

        NodeGate.Of(Restarted()).Enter((Exact with { Noise = Noise }).Facts());
        Assert.NotNull(AtJoin(Restarted(), Exact));
        Assert.Null(AtJoin(Restarted(), Exact with { Noise = Noise }));
        Assert.Null(AtJoin(Restarted() with { Dataset = "other" }, Exact));
        Assert.Null(AtJoin(Restarted() with { AllowedByName = ["training"] }, Exact));
        Assert.Null(AtJoin(Restarted() with { Owner = new OwnerRules(new OwnerPolicy { Subjects = ["training"] }) }, Exact));
    }

    [Fact]
    public void Node_ThatHasNotAllowedSecretSums_NeitherJoinsNorLeads()
    {
        var gate = NodeGate.Of(_options);
        Assert.All(Declarations.All.Where(d => d.SumsStaySecret), declared =>
        {
            Assert.Contains(
                $"--allow {declared.Task}",
                AtJoin(_options, Exact with { Subject = declared.Subject }),
                StringComparison.Ordinal
            );
            Assert.NotNull(gate.Objection(OrderOf(declared.Subject)));
        });
        Assert.NotNull(gate.Objection(OrderOf(VerifiedTreeRun.Subject)));
        Assert.NotNull(gate.Objection(OrderOf("of-a-later-release")));
        Assert.Null(gate.Objection(OrderOf(TreeRun.Subject)));
    }

    [Theory]
    [InlineData(TreeDeclarations.Verified)]
    [InlineData("own")]
    public void Objection_ChecksumOfASecretSum_IsRefused(string subject)
    {
        var subjects = new Dictionary<string, IPartySubject> { [subject] = new VerifiedTreeParty(() => null!) };
        var gate = NodeGate.Of(_options with { Subjects = subjects });

        Assert.Null(gate.Objection(OrderOf(subject)));
        Assert.Contains("checksum", gate.Objection(OrderOf(subject) with { HasChecksum = true }), StringComparison.Ordinal);
        Assert.Contains("locked", gate.Objection(OrderOf(subject) with { Path = ReleasePath.Locked }), StringComparison.Ordinal);
    }

    [Fact]
    public void Party_OfSecretSums_NeedsEveryLeaderToBeAParty()
    {
        var subjects = new Dictionary<string, IPartySubject> { [TreeDeclarations.Verified] = new VerifiedTreeParty(() => null!) };
        var gate = NodeGate.Of(_options with { Subjects = subjects });
        var leaders = OwnerPolicyTests.Leaders();
        var order = OrderOf(TreeDeclarations.Verified) with { Participants = [.. leaders.Seats.Select(seat => seat.Holder)] };

        Assert.Null(gate.AsParty(order, leaders));
        var refusal = gate.AsParty(order with { Participants = order.Participants[1..] }, leaders);
        Assert.Contains("a leader is not a party", refusal?.Told, StringComparison.Ordinal);
    }

    [Fact]
    public void Objection_RoundWithoutAChecksum_IsRefused()
    {
        string? objection = NodeGate.Of(_options).Objection(OrderOf(TreeRun.Subject) with { HasChecksum = false });

        Assert.Contains("no checksum", objection, StringComparison.Ordinal);
    }

    [Fact]
    public void Objection_NoiseThatDoesNotMatchTheDeclaration_IsRefused()
    {
        var gate = NodeGate.Of(_options);
        foreach (string subject in Declarations.All.Where(d => d is { Protection: Protection.Dp, OwnLayout: null }).Select(d => d.Subject))
        {
            Assert.Null(gate.Objection(OrderOf(subject, Noise, round: 3)));
            Assert.NotNull(gate.Objection(OrderOf(subject, Noise, round: 4)));
            Assert.NotNull(gate.Objection(OrderOf(subject)));
            Assert.NotNull(gate.Objection(OrderOf(subject, Noise) with { Layout = Layout.Plain }));
            Assert.NotNull(gate.Objection(OrderOf(subject, Noise with { SampleRate = 0.1, Unit = PrivacyUnit.Owner })));
            Assert.Equal(subject == "private-trainer", gate.Objection(OrderOf(subject, Noise with { SampleRate = 0.1 })) is null);
        }

        Assert.NotNull(gate.Objection(OrderOf("histogram", Noise)));
    }

    [Fact]
    public void Objection_SpareAmongTheParties_IsRefused()
    {
        using var other = IdentityKey.Create();
        var roster = Roster.Empty.With(new RosterEntry("alice", Key.PublicKey));
        roster = roster.With(new RosterEntry("uni", other.PublicKey) { IsSpare = true });
        var gate = NodeGate.Of(_options with { Trust = new RosterTrust(roster) });
        var site = new NodeId(new Hash256(Key.Id.Span));
        var spare = new NodeId(new Hash256(other.Id.Span));

        Assert.Null(gate.Objection(OrderOf("histogram") with { Participants = [site, Some.Node(1)] }));
        string? objection = gate.Objection(OrderOf("histogram") with { Participants = [site, spare] });
        Assert.StartsWith("'uni' is a party of the round", objection, StringComparison.Ordinal);
    }

    [Fact]
    public void Charge_BlankRound_CostsNothingAndFindsAnExhaustedBudget()
    {
        var gate = new AnswerGate(null, null, new SpendingRule(Folder["t.book"], Budget));
        double Charge(ulong round, PartyAnswer answer) => gate.Charge(OrderOf("any", Noise, round), answer)!.Loss().EpsilonAt(Budget.Delta);

        Assert.Equal(0, Charge(1, new BlankAnswer()));
        Assert.InRange(Charge(2, new ExactAnswer([1])), 0.6, 0.8);
        Assert.Throws<NoAnswerException>(() => Charge(1, new BlankAnswer()));
        Assert.Equal(1, Charge(3, new ExactAnswer([1])), 5);
    }

    [Fact]
    public void Charge_AnswerOfALoggedRound_NeedsAnEntry()
    {
        var gate = new AnswerGate(null, null, null);
        var opened = OwnerBook.Open(Folder["t.book"]);
        var entered = OwnerBook.Open(Folder["t.book"]);
        entered.EnterNoised(1, isApproved: false);

        Assert.All(["cox-strict", "histogram-audited", "preparation-strict", "study", "trees", "statistics-strict"], subject =>
        {
            Assert.Throws<NoAnswerException>(() => gate.Charge(OrderOf(subject), new ExactAnswer([1])));
            Assert.Throws<NoAnswerException>(() => gate.Charge(OrderOf(subject), new ExactAnswer([1]) { Book = opened }));
            Assert.Same(entered, gate.Charge(OrderOf(subject), new ExactAnswer([1]) { Book = entered }));
            Assert.Null(gate.Charge(OrderOf(subject), new BlankAnswer()));
        });
    }

    [Theory]
    [InlineData("count")]
    [InlineData("trees")]
    [InlineData("statistics")]
    public void Charge_TaskOfAProgramThatClaimsNoLevel_NeedsNoEntry(string subject) =>
        Assert.Null(NodeGate.Of(_options).Charge(OrderOf(subject), new ExactAnswer([1])));

    private static string? AtJoin(NodeOptions options, JobTerms job) => NodeGate.AtJoin(options, "fl", default, default, job)?.Reason;

    private static SubjectOrder OrderOf(string subject, NoiseTerms? noise = null, ulong round = 1) =>
        new(default, new Round(round), new SubjectTerms(subject, default, 1) { Noise = noise }, Layout.Rotating, [], 3, default, default)
        {
            HasChecksum = subject != "own" && Declarations.Find(subject) is not { SumsStaySecret: true },
        };
}
