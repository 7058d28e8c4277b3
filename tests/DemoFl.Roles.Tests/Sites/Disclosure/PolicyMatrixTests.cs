using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Node;
using DemoFl.Privacy;
using DemoFl.Sharing.Replicated;
using DemoFl.Tables;

namespace DemoFl.Sites.Tests.Disclosure;

/// <summary>
/// Every registered task against every policy key, in real federations with one owner per key. The handlers answer anything, so only the
/// gate keeps an answer on its node.
/// </summary>
public sealed class PolicyMatrixTests : FolderTests
{
    private const int Willing = 3;

    /// <summary>Within the default budget, but not at a smaller delta.</summary>
    private static readonly NoiseTerms Noise = GaussianRounds.Calibrate(new PrivacyBudget(9, 1e-5), rounds: 1)!;

    /// <summary>Per key, a value that forbids the job; null if the key does not concern the task.</summary>
    private static readonly Dictionary<string, Func<Declaration, string?>> Forbidding = new()
    {
        ["servers"] = _ => "another",
        ["runs"] = _ => new string('0', 32),
        ["models"] = d => d.TrainsWeights || d.UsesOwnTrainer ? "cnn" : null,
        ["training"] = d => d.TrainsWeights ? "false" : null,
        ["subjects"] = d => d.IsAllowedByDefault || d.Protection == Protection.Approved ? null : "another",
        ["plans"] = d => d.Protection == Protection.Approved ? "false" : null,
        ["level"] = d =>
            d.Protection switch
            {
                Protection.Dp => null,
                Protection.Audited or Protection.WithoutLevel => "strict",
                _ => "dp",
            },
        ["layouts"] = _ => "plain",
        ["min-leaders"] = _ => "4",
        ["fixed-parties"] = d => d.Protection == Protection.Training ? "true" : null,
        ["min-k"] = _ => "4",
        ["leaders"] = _ => new string('0', 64),
        ["max-epochs"] = d => d.Protection == Protection.Training ? "1" : null,
        ["min-upload-deadline"] = _ => "1h",
        ["max-rounds"] = _ => "1",
        ["max-rounds-a-day"] = _ => "1",
        ["max-epsilon"] = _ => "8",
        ["max-delta"] = d => d.Protection == Protection.Dp ? "1e-12" : null,
        ["data-share"] = d => d.Task.EndsWith("trees", StringComparison.Ordinal) ? "0.5" : null,
    };

    /// <summary>Keys with tests of their own: the first two below, the others with their features.</summary>
    private static readonly string[] Elsewhere =
    [
        "standardize",
        "columns",
        "hybrid-keys",
        "lead",
        "by-site",
        "two-sites",
        "signed-code",
        "projects",
        "max-project-days",
    ];

    /// <summary>These do not concern a proposal, whose round is of zeros. They apply to each of the project's jobs.</summary>
    private static readonly string[] AboutAnswers = ["subjects", "level", "max-epsilon"];

    public static TheoryData<string> Subjects =>
        [Declarations.Training, PrivateTraining.Subject, .. TaskRegistry.Handlers.Select(h => h.Subject)];

    [Fact]
    public void Matrix_OfThisTest_CoversEveryKey() =>
        Assert.Equal(PolicySettings.All.Select(s => s.Key).Order(), Forbidding.Keys.Concat(Elsewhere).Order());

    [Slow]
    [Theory]
    [MemberData(nameof(Subjects))]
    public async Task Run_OneOwnerPerForbiddingKey_SumsOnlyTheWillingOwners(string subject)
    {
        var declared = Declarations.Find(subject);
        Assert.NotNull(declared);
        await using var federation = await Federation.StartAsync(JobOf(declared));
        var refusing = Forbidding
            .Where(key => key.Value(declared) is not null)
            .Where(key => declared != ProjectDeclaration.Proposal || !AboutAnswers.Contains(key.Key))
            .Select(key => Join(federation, declared, key.Key, $"{key.Key}: {key.Value(declared)}", canLead: false))
            .ToArray();

        // The round cannot open before the willing owners come, because only they can lead.
        foreach (var owner in refusing)
        {
            string connected = $"{owner.Options.Name}: connected";
            await Task.WhenAny(
                owner.Completion,
                federation.Log.WhenAsync<LogLine>(l => l.Text.StartsWith(connected, StringComparison.Ordinal))
            );
        }

        for (int i = 0; i < Willing; i++)
        {
            Join(federation, declared, $"willing-{i}", declared.Level is { } level ? $"level: {level.Name()}" : "min-k: 3", canLead: true);
        }

        await federation.CompleteAsync();
        Assert.Equal(Willing, Assert.Single(federation.Reports.All).Intersection);
        foreach (var owner in refusing)
        {
            string key = owner.Options.Name;
            string reason = owner.Completion.Exception?.Message ?? (await owner.Events.WhenAsync<NodeEvent.Declined>()).Reason;
            bool isSpent = declared.Protection == Protection.Dp && key is "max-epsilon" or "max-delta";
            Assert.Contains(isSpent ? "lifetime privacy budget" : $" {key}: ", reason, StringComparison.Ordinal);
        }

        if (declared.Protection == Protection.Dp)
        {
            Assert.Equal(9, OwnerBook.Open(Folder["willing-0.book"]).Loss().EpsilonAt(1e-5), 3);
        }
    }

    [Fact]
    public void Gate_EveryRoundOfTraining_ObeysTheKeysOnItsContent()
    {
        foreach (var declared in Declarations.OfTask(Declarations.Training))
        {
            var terms = new SubjectTerms(declared.Subject, default, 1) { Noise = declared.Protection == Protection.Dp ? Noise : null };
            var order = new SubjectOrder(default, new Round(1), terms, Layout.Masked, [], 3, default, default);
            bool Refuses(string policy) => new AnswerGate(new OwnerRules(Read(policy)), null, null).AsParty(order, null) is not null;

            Assert.Equal(terms.Noise is null, Refuses("max-epsilon: 10"));
            Assert.Equal(terms.Noise is null, Refuses("level: dp"));
            Assert.Equal(declared.Protection == Protection.WithoutLevel, Refuses("level: audited"));
            Assert.Equal(declared.Standardizes || declared.Protection == Protection.Audited, Refuses("standardize: false"));
        }
    }

    /// <summary>Handlers and trainers reach a table only through these three readers.</summary>
    [Fact]
    public void Readers_ColumnOutsideThePolicy_RefuseIt()
    {
        string table = Folder.Write("t.csv", "age,hiv,y\n1,2,3\n4,5,6\n");
        var limits = new DatasetLimits(Read("columns: [age, y]").Columns);
        var schema = TableSchema.Read(
            Folder.Write("s.json", """{"target": "y", "fields": [{"name": "hiv", "type": "number"}, {"name": "y", "type": "number"}]}""")
        );
        Action[] readers =
        [
            () => Datasets.LoadColumn(table, "hiv", limits),
            () => Datasets.TableOf(table, limits).Open(schema, [0]).Dispose(),
            () => Datasets.Load(table, new TableTask(schema), limits),
            () => Datasets.Load(table, new TableTask(schema), limits with { ForPrivacy = true }),
        ];
        Assert.All(readers, read => Assert.Contains("'hiv'", Assert.ThrowsAny<Exception>(read).Message, StringComparison.Ordinal));
    }

    private static Job JobOf(Declaration declared)
    {
        var rules = Rules.Of(Willing, rounds: 1, declared.SumsStaySecret ? Layout.Rotating : Layout.Masked);
        rules = rules with { Noise = declared.Protection == Protection.Dp ? Noise : null, Training = rules.Training with { Epochs = 2 } };
        return declared.TrainsWeights
            ? Rules.JobOf(rules)
            : Job.Of(declared.Subject, new OneRound(declared.Subject, rules.Noise), new SubjectState(new byte[1]), 1, rules);
    }

    private OwnerPolicy Read(string policy) => PolicyReader.Read(Folder.Write("policy.yaml", policy));

    private Member Join(Federation federation, Declaration declared, string name, string text, bool canLead)
    {
        var policy = Read(text);
        using var folder = OwnerFolder.Take(Folder.Path, name);
        var rounds = policy.CountsRounds ? new RoundBudget(folder) : null;
        rounds?.Take();
        var trainer = new EmbeddedTrainer(name, new Dataset(Rules.Model.Input, 3, [1, 2, 3, 4], [0]), new SemaphoreSlim(1));
        return federation.Join(name, trainer, options =>
            options with
            {
                CanLead = canLead,
                Owner = new OwnerRules(policy, rounds),
                Spending = new SpendingRule(Folder[$"{name}.book"], policy.Budget),
                Subjects = new Dictionary<string, IPartySubject>
                {
                    [declared.Subject] = declared.SumsStaySecret ? new Joint() : new Eager(),
                },
            }
        );
    }

    private sealed class OneRound(string name, NoiseTerms? noise) : IRoundSubject
    {
        public string Name => name;

        public NextStep Next(SubjectState state) =>
            state.Content.Length > 1
                ? new NextStep.End(true, "answered")
                : new NextStep.Ask(new SubjectQuestion(new SubjectTerms(name, state.Hash, 1) { Noise = noise }));

        public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum) =>
            new(new SubjectState(new byte[2]), new(0, 0, 0, 0, 0));

        public SubjectReport Show(SubjectState state) => new();
    }

    private class Eager : IPartySubject
    {
        public string? Objection(RoundOrder order) => null;

        public Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation) =>
            Task.FromResult<PartyAnswer>(new ExactAnswer([1]) { Exemption = LogExemption.NoData });

        public void Committed(RoundOrder order, int parties, RoundTotals totals) { }
    }

    private sealed class Joint : Eager, IJointSubject
    {
        public Task<long[]> ConcludeAsync(
            RoundOrder order,
            IRoundContent content,
            ReplicatedParty leader,
            long[] summands,
            CancellationToken cancellation
        ) => Task.FromResult(new long[1]);
    }
}
