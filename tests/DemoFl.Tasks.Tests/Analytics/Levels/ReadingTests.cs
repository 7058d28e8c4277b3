using System.Text;
using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Analytics.Tests.Levels;

/// <summary>A schema cannot regroup, drop or probe rows unless the owner accepts it. Only site 1 has a patient aged 97.</summary>
[Slow]
public sealed class ReadingTests : InMemoryFolderTests
{
    private const string Request = "its owner can approve it with `demofl approve ",
        Age = """{"name": "age", "type": "integer"}""",
        Load = """{"name": "load", "type": "number"}""",
        Ages = "table-one columns=age";

    public ReadingTests() => Sites = new(Folder, schema: "", [.. Enumerable.Range(0, 3).Select(TableOf)]);

    private Hospitals Sites { get; }

    [Theory]
    [InlineData("table-one columns=age")]
    [InlineData("statistics")]
    [InlineData("regression formula=load~age")]
    [InlineData("regression")]
    public async Task Ask_AnotherBoundAfterAMisfit_IsARequestWhetherItFitsOrNot(string question)
    {
        Use(Bounded(96), Load);
        await Assert.ThrowsAsync<MisfitException>(() => Sites.AskAsync(question));

        foreach (int maximum in (int[])[97, 95])
        {
            Use(Bounded(maximum), Load);
            Assert.Contains(Request, await Sites.RefusalAsync(question), StringComparison.Ordinal);
            Assert.Contains(Sites.SourceOf(0).Approvals.All, request =>
                request.Ask.Details.SequenceEqual([$"'age' is read differently: maximum was '96' and is now '{maximum}'."])
            );
        }

        var refused = AskedQuestion.Read(Sites.SourceOf(0).Book).FindAll(asked => asked.Refusal is not "");
        Assert.Equal([97, 95], refused.Select(asked => Parse(asked.Schema).Fields[0].Maximum));
    }

    [Theory]
    [InlineData("""{"name": "age", "type": "integer", "missingValues": ["45"]}""", "ordinary values as missing: '45'")]
    [InlineData("""{"name": "age", "type": "integer", "missingValues": ["88"]}""", "ordinary values as missing: '88'")]
    [InlineData("""{"name": "ward", "type": "string", "categories": ["a", "b"], "missingValues": ["c"]}""", "as missing: 'c'")]
    [InlineData("""{"name": "ward", "type": "boolean", "trueValues": ["a", "c"], "falseValues": ["b"]}""", "class 'a': 'a', 'c'")]
    [InlineData("""{"name": "ward", "type": "string", "categories": ["a", "b"], "rareAs": "b"}""", "class 'b': 'b', 'c'")]
    [InlineData("""{"name": "mrn", "type": "integer"}""", "looks like an identifier")]
    public async Task Ask_AFirstReadingThatSelectsRows_WaitsForTheOwner(string field, string concern)
    {
        Use(field, Load);
        string refusal = await Sites.RefusalAsync("table-one");
        var request = Assert.Single(Sites.SourceOf(0).Approvals.All);
        Assert.EndsWith($"{Request}{request.Ask.Id}`", refusal, StringComparison.Ordinal);
        Assert.Contains(concern, Assert.Single(request.Ask.Details), StringComparison.Ordinal);

        await ApproveAsync("table-one");
        Sites.SourceOf(2).Approvals.Decide(request, RequestState.Pending);
        Assert.Equal(refusal, await Sites.RefusalAsync("table-one"));
    }

    [Theory]
    [InlineData("""{"name": "dose", "type": "integer", "missingValues": ["999", "unknown", "refused"]}""")]
    [InlineData("""{"name": "infected", "type": "boolean", "trueValues": ["oui", "ja", "yes", "Y"], "falseValues": ["no"]}""")]
    public async Task Ask_AnOrdinaryFirstReading_IsAnswered(string field)
    {
        Use(field);
        await Sites.AskAsync("statistics");
        Assert.Empty(Sites.SourceOf(0).Approvals.All);
    }

    [Fact]
    public async Task Ask_AfterARefusedFirstReading_TellsNothingMoreAboutValues()
    {
        Use("""{"name": "age", "type": "integer", "missingValues": ["45"]}""");
        await Sites.RefusalAsync(Ages);

        // Nobody is 5 years old, so this would pass as a first reading.
        Use("""{"name": "age", "type": "integer", "missingValues": ["5"]}""");
        Assert.Contains(Request, await Sites.RefusalAsync(Ages), StringComparison.Ordinal);
        Assert.Equal(2, Sites.SourceOf(0).Approvals.All.Length);
    }

    [Fact]
    public async Task Ask_OtherNamesLabelsAndOrder_IsTheSameReadingWithTheSameNoise()
    {
        Use("""{"name": "blood_type", "type": "string", "categories": ["A", "B", "O"]}""");
        await Sites.AskAsync("table-one");
        var first = NoisyWords();

        Use("""{"name": "Blood-Type", "type": "string", "categories": ["O", {"value": "B", "label": "b"}, "A"], "description": "ABO"}""");
        await Sites.AskAsync("table-one");
        Assert.Equal(first, NoisyWords());
    }

    [Theory]
    [InlineData("statistics")]
    [InlineData("table-one")]
    public async Task Ask_RenamedClasses_AreARequestAndGetTheSameNoise(string question)
    {
        Use(Infected(0));
        await Sites.AskAsync(question);
        var first = NoisyWords();
        for (int i = 1; i < 4; i++)
        {
            Use(Infected(i));
            Assert.Contains(Request, await Sites.RefusalAsync(question), StringComparison.Ordinal);
            await ApproveAsync(question);
            Assert.Equal(first, NoisyWords());
        }

        static string Infected(int i) =>
            $$"""{"name": "infected", "type": "boolean", "trueValues": ["yes{{i}}", "yes", "Y"], "falseValues": ["no{{i}}", "no"]}""";
    }

    [Fact]
    public void Read_ForTheFirstTime_KeysSketchesAsEarlierReleasesDid()
    {
        var source = Sites.SourceOf(0);
        var schema = Use("""{"name": "infected", "type": "boolean", "trueValues": ["ill", "yes", "Y"]}""");
        var log = new QueryLog(source);
        using var rows = source.Open(schema, [0]);
        var byLabels = OwnerTable.Read(rows, [0], source.Path, log.Book.Salt, _ => true, default);

        Assert.Equal(byLabels.DigestOf(0), log.Read(Sites.OrderOf(new("any", default, 1)), "", schema, [0], default).DigestOf(0));
    }

    [Fact]
    public async Task Ask_AChangedReadingAtAudited_IsAnsweredAndFlagged()
    {
        foreach (int maximum in (int[])[120, 110])
        {
            Use(Bounded(maximum));
            await Sites.AskAsync($"{Ages} level=audited");
        }

        Assert.Equal([0, 1], AskedQuestion.Read(Sites.SourceOf(0).Book).Select(asked => asked.ChangedReadings.Length));
        Assert.Empty(Sites.SourceOf(0).Approvals.All);
    }

    [Fact]
    public async Task Ask_AConditionInsideAnExpressionAtAudited_IsFlaggedWhereItSelectsOneRow()
    {
        Use(Age, Load);
        await Sites.AskAsync("table-one | columns=x | derive=x = age + (age == 97) * load | level=audited");

        Assert.Equal(1, Assert.Single(Sites.QuestionsAt(1)[0].Flags).Rows);
        Assert.Empty(Sites.QuestionsAt(0)[0].Flags);
    }

    [Fact]
    public async Task Accept_AReading_ShowsAndAllowsItButNotAnUnmaskedKey()
    {
        var source = Sites.SourceOf(0);
        var keyed = Parse($$"""{"primaryKey": "load", "fields": [{{Bounded(120)}}, {{Load}}]}""");
        Assert.Equal(["'age' is read as integer; at most 120."], ColumnReadings.Describe(source, keyed, [0]).Lines);
        AcceptedReadings.Add(source, keyed, [0, 1]);

        Assert.Equal(
            ["'load' is read differently: primaryKey was 'true' and is now not set."],
            ColumnReadings.Describe(source, Use(Bounded(120), Load), [1]).Lines
        );
        await Sites.AskAsync(Ages);
        Assert.Contains(Request, await Sites.RefusalAsync("table-one columns=load"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(120, true)]
    [InlineData(99, false)]
    public async Task Ask_AfterTheOwnersDraftWasChanged_IsAnsweredOnlyIfItIsWiderAndOnlyOnce(int maximum, bool isAnswered)
    {
        AcceptedReadings.Add(Sites.SourceOf(0), Use(Bounded(100), Load), [0]);
        Use(Bounded(maximum), Load);

        Assert.Equal(isAnswered, await Record.ExceptionAsync(() => Sites.AskAsync(Ages)) is null);
        Use(Bounded(130), Load);
        Assert.Equal(!isAnswered, await Record.ExceptionAsync(() => Sites.AskAsync(Ages)) is null);
    }

    [Fact]
    public void Read_InARunThatHasOtherAnswers_StillNeedsApproval()
    {
        var source = Sites.SourceOf(0);
        var schema = Use("""{"name": "mrn", "type": "integer"}""");
        var log = new QueryLog(source);
        var order = Sites.OrderOf(new("any", default, 1));
        Assert.Throws<NoAnswerException>(() => log.Read(order, "", schema, [0], default));

        log.Book.EnterQuestion(new($"{order.Run}", "", "statistics", "strict", 10, [], [new(0, 0, [], [])]));
        Assert.Throws<NoAnswerException>(() => log.Read(order, "", schema, [0], default));
    }

    private static string Bounded(int maximum) => $$$"""{"name": "age", "type": "integer", "constraints": {"maximum": {{{maximum}}}}}""";

    private static TableSchema Parse(string json) => TableSchema.Parse(Encoding.UTF8.GetBytes(json));

    private static string[] TableOf(int site)
    {
        var random = new Random(site);
        string Flag(int i) =>
            i switch
            {
                < 2 => "yes",
                2 => "Y",
                _ => "no",
            };
        string Score(int i) =>
            i switch
            {
                < 4 => "999",
                < 6 => "refused",
                _ => $"{i % 7}",
            };
        string Row(int i) =>
            $"{(site, i) switch { (1, 0) => 97, _ => 30 + (i % 60) }},{random.Next(100, 900)},{(i < 3 ? 'c' : "ab"[i % 2])},"
            + $"{Flag(i)},{"ABO"[i % 3]},{Score(i)},{7 * i}";
        return ["age,load,ward,infected,blood_type,dose,mrn", .. Enumerable.Range(0, 200).Select(Row)];
    }

    private TableSchema Use(params string[] fields) =>
        TableSchema.Read(
            Folder.Write(
                "schema.json",
                $$"""{{{(fields.Contains(Load) ? "\"target\": \"load\", " : "")}}"fields": [{{string.Join(',', fields)}}]}"""
            )
        );

    /// <summary>The small numbers of all rounds, in any order. Flags are random words.</summary>
    private long[] NoisyWords() => [.. Sites.Seen.SelectMany(round => round.Sum).Where(word => word is > -1000 and < 1000).Order()];

    /// <summary>A round stops at the first site that refuses, so each one's request appears in turn.</summary>
    private async Task ApproveAsync(string question)
    {
        for (int site = 0; site < Sites.Rows.Count; site++)
        {
            await Sites.RefusalAsync(question);
            var requests = Sites.SourceOf(site).Approvals;
            requests.Decide(Assert.Single(requests.All, request => request.State == RequestState.Pending), RequestState.Approved);
        }

        await Sites.AskAsync(question);
    }
}
