using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.Node;
using DemoFl.Node.Owner;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sites;
using DemoFl.Trees;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>A node's rules for the filter of training and trees. The table has each age from 0 to 99, and one row without an age.</summary>
public sealed class FilterGuardTests : FolderTests
{
    private const string Few = "keeps or leaves out fewer than 10",
        Unapproved = "at level strict a filter needs approval";

    private static readonly SemaphoreSlim Turns = new(1);

    private string Table =>
        Folder.Write(
            "t.csv",
            $"age,days,arm,died\n,1,a,true\n{string.Concat(Enumerable.Range(0, 100).Select(age => $"{age},1,a,{age % 3 == 0}\n"))}"
        );

    /// <summary>The owner's level for trees.</summary>
    private bool IsAudited { get; set; }

    /// <summary>Whether the owner approves each filter in advance.</summary>
    private bool Approves { get; set; } = true;

    [Theory]
    [InlineData("age < 50", "task=training", true)]
    [InlineData("age == 51", "task=training", false)]
    [InlineData("age < 0", "task=training", false)]
    [InlineData("age < 50", "task=trees", true)]
    [InlineData("age != 51", "task=trees", false)]
    [InlineData("age < 50", "task=trees layout=coopetitive", true)]
    [InlineData("age == 51", "task=trees layout=coopetitive", false)]
    public async Task Filter_AtStrict_NeedsApprovalAndItsRefusalIsTheSameForAllRows(string filter, string keys, bool passes)
    {
        Approves = false;
        var job = JobOf(filter, keys.Split(' '));
        Task AskAsync() => job.Definition.HasWeights ? ReadAsync(job) : AnswerTreesAsync(job, filter);
        string refusal = (await Assert.ThrowsAsync<NoAnswerException>(AskAsync)).Message;
        var request = Assert.Single(Source().Approvals.All);
        Assert.Equal(
            $"{Unapproved}, and must not single out rows; its owner can approve it with `demofl approve {request.Ask.Id}`",
            refusal
        );
        Assert.Matches("^It keeps (0|1|50|99) of your rows", request.Ask.Details[0]);

        Source().Approvals.Decide(request, RequestState.Approved);
        Assert.Equal(passes ? null : refusal, (await Record.ExceptionAsync(AskAsync))?.Message);
    }

    [Theory]
    [InlineData("task=training")]
    [InlineData("task=trees")]
    public async Task Model_WithAChangedReading_IsARequestUnlessThereIsNoise(string task)
    {
        Task AskAsync(Relay.Job job) => job.Definition.HasWeights ? ReadAsync(job) : AnswerTreesAsync(job, job.Table?.FilterText);
        Approves = false;
        await AskAsync(JobOf("none", task));
        string schema = Hosts.SampleJobs.Schema.Replace("\"days\",", "\"days\", \"unit\": \"h\",", StringComparison.Ordinal);
        string changed = $"schema={Folder.Write("changed.json", schema)}";
        await ExpectAsync("changed or regrouping reading", () => AskAsync(JobOf("none", task, changed)));
        await AskAsync(JobOf("age < 50", task, changed, "epsilon=1"));
    }

    [Slow]
    [Theory]
    [InlineData("age < 0", Few)]
    [InlineData("age == 51", Few)]
    [InlineData("age < 9", Few)]
    [InlineData("age < 10", null)]
    [InlineData("age >= 9", null)]
    [InlineData("age >= 8", Few)]
    [InlineData("age >= 0", Few)]
    [InlineData("days == 1", null)]
    public async Task Filter_OfFewRows_IsRefusedUnlessThereIsNoise(string filter, string? refusal)
    {
        IsAudited = true;
        await ExpectAsync(refusal, () => ReadAsync(JobOf(filter), ProtectionLevel.Audited));
        await ExpectAsync(refusal, () => AnswerTreesAsync(JobOf(filter, "task=trees"), filter));
        await ExpectAsync(refusal, () => AnswerTreesAsync(JobOf(filter, "task=trees", "layout=coopetitive"), filter));
        await ReadAsync(JobOf(filter, "epsilon=1"));
        await AnswerTreesAsync(JobOf(filter, "task=trees", "epsilon=1"), filter);
    }

    [Fact]
    public async Task Filters_ThatDifferByOneRow_AreRefusedAtStrictAndFlaggedAtAudited()
    {
        await ReadAsync(JobOf("age < 50"));
        await ReadAsync(JobOf("age <= 49"));
        await ReadAsync(JobOf("age >= 51"));
        await ExpectAsync(Unapproved, () => ReadAsync(JobOf("age < 51")));
        Assert.All(QuestionLog.Read(Folder["book"]), question => Assert.Empty(question.Flags));
        await ReadAsync(JobOf("age < 51"), ProtectionLevel.Audited);
        Assert.Equal(new DifferencingFlag(1, Rows: 1, Sites: 0), QuestionLog.Read(Folder["book"])[^1].Flags[0]);

        await AnswerTreesAsync(JobOf("age < 50", "task=trees"), "age < 50");
        await ExpectAsync(Unapproved, () => AnswerTreesAsync(JobOf("age < 51", "task=trees"), "age < 51"));
    }

    [Theory]
    [InlineData("none", "strict", true)]
    [InlineData("age < 50", "strict", false)]
    [InlineData("age < 50", "audited", true)]
    public async Task Preparation_OfFilteredRows_IsExactOnlyAtAudited(string filter, string level, bool isExact)
    {
        var job = JobOf(filter);
        var trainer = await ReadAsync(job);
        var named = ProtectionLevels.Names[level];
        string subject = QueryLevels.SubjectOf(TableRun.Preparation, named);
        var order = OrderOf(new(subject, default, new TablePreparation(job.Table!, named == ProtectionLevel.Strict).Length));
        var vector = new Sharing.RingVector(Sharing.RingWidth.Bits64, order.Length);
        (await trainer.Subjects[subject].AnswerAsync(order, new Broadcast(default), default)).Write(vector, vector);
        Assert.Equal(isExact, vector.SignedAt(0) == 0);
    }

    [Fact]
    public void Filter_UnderAnEpsilon_BlanksRowsAndKeepsTheirNumber()
    {
        var task = JobOf("age < 3").Table!;
        var rows = Datasets.Load($"csv:{Table},test=0", task, DatasetLimits.None with { ForPrivacy = true }).Train;
        Assert.Equal(101, rows.Count);
        Assert.Equal(
            [0f, 1, 2],
            Enumerable.Range(0, 101).Select(row => rows.FeaturesOf(row)[0]).Where(age => age != Dataset.Blank).Order()
        );
        Assert.Equal([1f, 0, 0], PartyTable.Read(Source(), task, salt: null, default, clamps: true).Targets);
    }

    [Fact]
    public Task Trees_WithAFilterThatWasNotAnnounced_AreRefused() =>
        ExpectAsync("differs from that of the job", () => AnswerTreesAsync(JobOf("age < 50", "task=trees"), announced: null));

    [Fact]
    public async Task Training_OnDataThatCannotBeFiltered_IsRefused()
    {
        var terms = TermsOf(JobOf("age < 50"));
        var all = Datasets.Load(Table, JobOf("none").Table!, DatasetLimits.None);
        var unfiltered = new TableTrainer("p", _ => all, Turns);
        await ExpectAsync(TableTrainer.CannotFilter, () => unfiltered.ReadAsync(terms, default, ProtectionLevel.Strict));
        using var key = IdentityKey.Create();
        var node = new NodeOptions
        {
            Server = new Uri("http://127.0.0.1"),
            Name = "p",
            Key = key,
            Trust = new FirstUseTrust(),
            Trainer = new EmbeddedTrainer("p", new Dataset(terms.Input, 2, new float[terms.Input.Length], [0]), Turns),
        };
        Assert.Equal(TableTrainer.CannotFilter, NodeGate.AtJoin(node, "server", default, default, terms)?.Told);
    }

    [Theory]
    [InlineData("task=training")]
    [InlineData("task=trees")]
    public void Job_WithFilter_ShowsItToOwnersAndDoesNotResumeWithAnother(string task)
    {
        var job = JobOf("age < 50", task);
        var offer = new JobOffer(default, TermsOf(job), new V1.JobBrief { Settings = { "where=none" } }, default);
        Assert.Contains("where=age < 50", JobRequests.Of(offer).Settings);
        Assert.Contains("needs DemoFl release 3", job.Table!.Text, StringComparison.Ordinal);
        Assert.Equal(job.Table.Hash, TableTask.Parse(job.Table.Text).Hash);
        Assert.NotEqual(job.Text, JobOf("age < 60", task).Text);
    }

    [Theory]
    [InlineData("age", "task=trees", "expected a condition")]
    [InlineData("height > 1", "task=training", "no such column")]
    [InlineData("age > 1", "layout=ledger", "does not apply to a ledger")]
    [InlineData("age > 1", "derive=x = age", "does not apply to task training")]
    public void Job_WithUnusableFilter_IsRefused(string filter, string setting, string error) =>
        Assert.Contains(error, Assert.ThrowsAny<FormatException>(() => JobOf(filter, setting)).Message, StringComparison.Ordinal);

    private static Task ExpectAsync(string? refusal, Func<Task> work) => refusal is null ? work() : RefusedAsync(refusal, work);

    private static async Task RefusedAsync(string refusal, Func<Task> work) =>
        Assert.Contains(refusal, (await Assert.ThrowsAsync<NoAnswerException>(work)).Message, StringComparison.Ordinal);

    private static JobTerms TermsOf(Relay.Job job) =>
        new(job.Rules.Training.Model, job.Table!.Input, 2, job.Parameters, Layout.Masked, 3, 3)
        {
            Table = job.Table,
            Noise = job.Rules.Noise,
            Subject = job.Subject?.Name,
        };

    private static SubjectOrder OrderOf(SubjectTerms terms) =>
        new(default, new Round(1), terms, Layout.Masked, [default], 1, default, default);

    private Relay.Job JobOf(string filter, params string[] settings)
    {
        if (Approves)
        {
            var request = new Ask("filter", $"where: {filter}\n", "");
            Source().Approvals.Submit(request);
            Source().Approvals.Decide(request, RequestState.Approved);
        }

        string schema = $"schema={Folder.Write("s.json", Hosts.SampleJobs.Schema)}";
        return JobFactory.Make(JobFile.Read(null, [schema, $"where={filter}", .. settings]));
    }

    private OwnerTableSource Source() => Datasets.TableOf(Table, DatasetLimits.None) with { IsAudited = IsAudited };

    private async Task<TableTrainer> ReadAsync(Relay.Job job, ProtectionLevel level = ProtectionLevel.Strict)
    {
        var source = new DataSource(Table, new DataPartition(), DatasetLimits.None, Folder["state"]);
        var trainer = new TableTrainer("p", terms => source.Load(1, terms)[0], Turns)
        {
            Log = new(() => Folder["book"], 10),
            Source = Source,
        };
        await trainer.ReadAsync(TermsOf(job), default, level);
        return trainer;
    }

    private Task<PartyAnswer> AnswerTreesAsync(Relay.Job job, string? announced)
    {
        var question = (SubjectQuestion)((NextStep.Ask)job.About.Next(job.Begin!)).Question;
        var handlers = TaskRegistry.HandlersFor(TaskRegistry.Consents, new PartyDataset(_ => [], Source, 10, true) { Filter = announced });
        var terms = question.Terms;
        return handlers[terms.Subject].AnswerAsync(OrderOf(terms), new Broadcast(job.Begin!.Content), default);
    }

    private sealed class Broadcast(ReadOnlyMemory<byte> content) : INodeContent
    {
        /// <summary>No first round signs or verifies anything.</summary>
        public IPartyNode Node => null!;

        public Task<ReadOnlyMemory<byte>> BytesAsync(CancellationToken cancellation) => Task.FromResult(content);

        public Task<(ReadOnlyMemory<float> Values, bool IsSpare)> ValuesAsync(CancellationToken cancellation) =>
            throw new NotSupportedException();
    }
}
