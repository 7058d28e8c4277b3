using DemoFl.Analytics;
using DemoFl.Node.Owner;
using DemoFl.Node.Rounds;
using DemoFl.Privacy;
using DemoFl.Tables;
using DemoFl.Trees;
using DemoFl.Trees.Tests;

namespace DemoFl.Node.Tests.Federations;

/// <summary>Coopetitive and differentially private trees with real keys, leaders and budgets.</summary>
[Slow]
public sealed class ProtectedTreesTests : FolderTests
{
    private static readonly TreeSettings Settings = new()
    {
        Rounds = 3,
        Depth = 1,
        Bins = 8,
        HeldOut = 0,
    };
    private static readonly TableTask Sick = Patients.WithBounds(Patients.Sick);
    private static readonly string[] Owners = ["a", "b", "c"];

    [Fact]
    public async Task Sealed_EverybodyRestartsAndOutsidersLead_OnlyThePartiesGetTheModel()
    {
        await using var federation = await StartAsync(isSealed: true);
        Member[] JoinAll(params string[] names) => [.. names.Select(name => Join(federation, name, TreeDeclarations.Sealed))];
        var struck = federation.StrikeServerAsync(e => e is CoordinatorEvent.Committed { Round.Value: 4 });
        var parties = JoinAll(Owners);
        await struck;
        await Task.WhenAll(parties.Select(party => party.StopAsync()));
        await federation.ReviveServerAsync();
        var outsiders = JoinAll("x", "y", "z");
        var seated = await federation.Events.WhenAsync<CoordinatorEvent.LeadersSeated>(e => e.Leaders.SeatOf(outsiders[0].Id) is not null);
        parties = JoinAll(Owners);
        await federation.CompleteAsync();

        Assert.Equal(Owners, Directory.GetDirectories(Folder["models"]).Select(Path.GetFileName).Order());
        string[] models = Directory.GetFiles(Folder["models"], TreesFile.Json, SearchOption.AllDirectories);
        Assert.Single(models.Select(File.ReadAllText).Distinct());
        Assert.Equal(Settings.Rounds, TreesFile.Read(models[0]).Trees.Length);
        Assert.Throws<InvalidDataException>(() => TreesFile.Read(federation.Server.NewestCheckpoint!));

        // Parties do not rely on the server to replace such leaders.
        var terms = new SubjectTerms(TreeDeclarations.Sealed, default, 1);
        var order = new SubjectOrder(default, default, terms, Layout.Rotating, [parties[0].Id, outsiders[0].Id], 2, default, default);
        Assert.Contains("not a party", NodeGate.Of(parties[0].Options).AsParty(order, seated.Leaders)!.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Coopetitive_RealKeys_SignsAndVerifies()
    {
        await using var federation = await StartAsync(isSealed: false);
        var nodes = Array.ConvertAll(Owners, name => new PartyNode(Join(federation, name, TreeDeclarations.Verified).Options));
        var run = (await federation.Events.WhenAsync<CoordinatorEvent.RoundStarted>()).Spec.Run;
        await federation.CompleteAsync();

        byte[] log = File.ReadAllBytes(federation.Server.NewestCheckpoint!);
        Assert.Equal(Settings.Rounds, VerifiedView.Of(run, log, nodes[0], null).Log.Progress.Model!.Trees.Length);
        log[log.AsSpan().LastIndexOf("],\"signatures"u8) - 1] ^= 1;
        Assert.Throws<NoAnswerException>(() => VerifiedView.Of(run, log, nodes[0], null));
    }

    [Fact]
    public void DeriveSecret_OtherKeyDomainOrContext_GivesAnotherSecret()
    {
        string Secret(string name, string domain, byte context)
        {
            using var key = IdentityKey.LoadOrCreate(Folder[name]);
            byte[] secret = new byte[32];
            key.DeriveSecret(domain, [context], secret);
            return Convert.ToHexString(secret);
        }

        Assert.Equal(Secret("a", "d", 0), Secret("a", "d", 0));
        Assert.Distinct([Secret("a", "d", 0), Secret("b", "d", 0), Secret("a", "e", 0), Secret("a", "d", 1)]);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(0.9, false)]
    public async Task Private_OneOwnersBudget_IsSpentExactlyOrNobodyPays(double budget, bool succeeds)
    {
        var run = PrivateTreeRun.Calibrate(Sick, Settings, new PrivacyBudget(1, 1e-5), leaders: 3)!;
        var rules = Rules.Of(Owners.Length, run.Noise.Rounds, Layout.Masked) with { Noise = run.Noise, MaxConsecutiveAborts = 1 };
        await using var federation = await Federation.StartAsync(Job.Of("trees", run, run.Begin, (int)run.LongestAnswer, rules));
        Array.ForEach(Owners, name => Join(federation, name, run.Name, name == "c" ? budget : 10));
        await federation.FinishAsync(succeeds);

        Assert.All(Owners, name => Assert.Equal(succeeds ? 1 : 0, OwnerBook.Open(Folder[$"{name}.book"]).Loss().EpsilonAt(1e-5), 3));
        if (succeeds)
        {
            // No dose reaches the last cells of its histogram, so they hold the leaders' noise alone.
            var counts = System.Text.Json.Nodes.JsonNode.Parse(File.ReadAllLines(federation.Server.NewestCheckpoint!)[2])![
                "sum"
            ]!.AsArray();
            double noise = Math.Sqrt(counts.TakeLast(28).Average(count => Math.Pow((long)count!, 2)));
            Assert.InRange(noise / GaussianRounds.Deviation(run.Noise, 3), 0.3, 2);
        }
    }

    private static Task<Federation> StartAsync(bool isSealed)
    {
        var run = new VerifiedTreeRun(Settings.Rounds, isSealed);
        var rules = Rules.Of(Owners.Length, run.RoundsOf(Settings), Layout.Rotating);
        return Federation.StartAsync(Job.Of("trees", run, run.Begin(Sick, Settings), (int)run.LongestAnswer(Sick, Settings), rules));
    }

    private Member Join(Federation federation, string name, string subject, double budget = 10)
    {
        string path = Folder.Write($"{name}.csv", string.Join('\n', ["age,dose,ward,smokes,sick", .. Patients.Lines(Sick, 100, name[0])]));
        var source = new OwnerTableSource(path, (schema, fields) => SchemaRows.Open(path, schema, fields: [.. fields]));
        bool isPrivate = subject == TreeDeclarations.Private;
        IPartySubject handler = isPrivate ? new PrivateTreeParty(() => source) : new VerifiedTreeParty(() => source);
        return federation.Join(name, StubTrainer.Steady(), options =>
            options with
            {
                Key = IdentityKey.LoadOrCreate(Folder[$"{name}.key"]),
                Subjects = new Dictionary<string, IPartySubject> { [subject] = handler },
                Spending = new SpendingRule(Folder[$"{name}.book"], new PrivacyBudget(budget, 1e-5)),
                SealedModels = (Folder["models", name], _ => { }),
            }
        );
    }
}
