using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Diagnostics;
using DemoFl.Privacy;
using DemoFl.Storage;

namespace DemoFl.Cli.Tests.Nodes;

public sealed class DatasetLogTests : FolderTests
{
    private static readonly Dictionary<string, Func<string[], IEnumerable<string>>> Exports = new()
    {
        ["a copy"] = lines => lines,
        ["another order and more rows"] = lines => [lines[0], .. lines.Skip(1).Reverse(), .. Patients(seed: 9)[1..]],
        ["a third of the rows"] = lines => lines.Where((_, i) => i % 3 == 0),
        ["semicolons and decimal commas"] = lines => lines.Select(line => line.Replace(',', ';').Replace('.', ',')),
        ["other column names"] = lines => ["a,b,c,d,e,f", .. lines[1..]],
        ["columns in another order"] = lines => lines.Select(line => string.Join(',', Enumerable.Reverse(line.Split(',')))),
        ["a new column"] = lines => lines.Select((line, i) => i == 0 ? $"bed,{line}" : $"{i % 7},{line}"),
        ["a broken line"] = lines => [.. lines[..3], "7,f", .. lines[3..]],
        ["no identifiers"] = lines => lines.Select(line => line.Split(',', 2)[1]),
        ["longer follow-up"] = lines => lines.Select((line, i) => i == 0 ? line : $"{line}1"),
    };

    private readonly List<string> _told = [];
    private readonly List<Diagnostic> _diagnostics = [];

    public static TheoryData<string> Names => [.. Exports.Keys];

    private string State => Directory.CreateDirectory(Folder["state"]).FullName;

    [Theory]
    [MemberData(nameof(Names))]
    public void Prepare_ANewExport_InheritsTheSpending(string export)
    {
        Spend(Prepare(Write("may.csv", Patients())));
        File.Delete(Folder["may.csv"]);

        Assert.Equal(1, Charges(Prepare(Write("june.csv", Exports[export](Patients())))));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(6)]
    public void Prepare_OtherPatientsWithTheSameSerialNumbers_BeginsEmptyAndSaysSo(int columns)
    {
        Spend(Prepare(Table(seed: 1)));
        _told.Clear();

        string log = Prepare(Table(seed: 2));

        Assert.Equal(0, Charges(log));
        Assert.Contains($"begins empty, with a full privacy budget: {log}. Include it in your backups.", Assert.Single(_told));
        Assert.Empty(_diagnostics);

        string Table(int seed) => Write($"{seed}.csv", Patients(seed).Select(line => string.Join(',', line.Split(',')[..columns])));
    }

    [Fact]
    public void Prepare_ExportsTakeTurns_CountsEachChargeAndQuestionOnce()
    {
        foreach (var (turn, name) in "abcabbac".Index())
        {
            string log = Prepare(Write($"{name}.csv", Patients()));

            Assert.Equal(turn, Charges(log));
            Assert.Equal(Enumerable.Range(1, turn), QuestionLog.Read(log).Select(question => question.Number));
            Spend(log);
            OwnerBook.Open(log).EnterQuestion(new LoggedQuestion($"{turn}", "", "a question", "strict", 10, [], []));
        }
    }

    [Fact]
    public async Task Prepare_ARenamedTable_InheritsSaltAndFilesButNoApproval()
    {
        string earlier = Spend(Prepare(Write("a.csv", Patients())));
        var request = new Ask(AskKind.Plan, "terms", "");
        OwnerFiles.Beside(earlier).Submit(request);
        OwnerFiles.Beside(earlier).Decide(request, RequestState.Approved);
        File.WriteAllText($"{earlier}.person", "id");
        File.Move(Folder["a.csv"], Folder["b.csv"]);

        var shown = await PrivacyCommand.Create().FactsAsync("book", Folder["b.csv"], "--state", State);
        string log = Prepare(Folder["b.csv"], node: "renamed");

        Assert.Equal(1, (double)shown["epsilon"]!, 0.01);
        Assert.Equal(OwnerBook.Open(earlier).Key, OwnerBook.Open(log).Key);
        Assert.Equal("id", File.ReadAllText($"{log}.person"));
        Assert.Equal(RequestState.Pending, OwnerFiles.Beside(log).Submit(request));
        Assert.Null(OwnerBook.Open(earlier).RefusalAfter(OwnerBook.Open(Spend(log)).Head()));
    }

    [Fact]
    public void Prepare_TheLogWasCopiedAlong_AddsOnlyLaterCharges()
    {
        string earlier = Spend(Prepare(Write("a.csv", Patients())));
        File.Copy(earlier, Folder["b.csv.book"]);
        Spend(earlier);

        Assert.Equal(2, Charges(Prepare(Write("b.csv", Patients()))));
    }

    [Theory]
    [InlineData("north")]
    [InlineData("south")]
    public void Prepare_DatasetsSideBySide_KeepTheirLogsAndWarnOnce(string node)
    {
        string[] tables = [Write("a.csv", Patients()), Write("b.csv", Patients()[..300])];
        string[] offered = node == "north" ? tables : [];
        Spend(Prepare(tables[0], offered: offered));
        Spend(Prepare(tables[1], node, "subset", offered));

        Assert.Equal(1, Charges(Prepare(tables[1], node, "subset", offered)));
        Assert.Equal(1, Charges(Prepare(tables[0])));
        Assert.Single(_diagnostics, diagnostic => diagnostic.Is(StudyCodes.DatasetsOverlap));
    }

    [Fact]
    public void Prepare_ALinkHasMisplacedALog_AddsItsSpendingOnce()
    {
        string target = $"{Guid.NewGuid()}.csv";
        Spend($"{Write(target, Patients())}.book");
        File.CreateSymbolicLink(Folder["patients.csv"], target);
        string misplaced = Spend(new DisclosureLogPlace($"/{target}.book", State).Prepare(isWritable: false));

        Assert.Equal(2, Charges(Prepare(Folder["patients.csv"])));
        Assert.Equal(2, Charges(Prepare(Folder["patients.csv"])));
        Spend(misplaced);
        Assert.Equal(3, Charges(Prepare(Folder["patients.csv"])));
    }

    [Fact]
    public void Prepare_LinkedFolders_LeadToOneLog()
    {
        Directory.CreateDirectory(Folder["data", "current"]);
        Directory.CreateSymbolicLink(Folder["mount"], "data/current");
        Directory.CreateSymbolicLink(Folder["alias"], "data");
        File.CreateSymbolicLink(Folder["mount", "patients.csv"], "../export.csv");
        string table = Write("data/export.csv", Patients());

        Array.ForEach([table, Folder["mount", "patients.csv"], Folder["alias", "export.csv"]], path => Spend(Prepare(path)));

        Assert.Equal(3, Charges($"{table}.book"));
        Assert.Single(_told);
        Assert.DoesNotContain(_diagnostics, diagnostic => diagnostic.Is(StudyCodes.DatasetsOverlap));
    }

    [Fact]
    public void Prepare_AReadOnlyTableIsMountedElsewhere_ContinuesItsLog()
    {
        var place = new DisclosureLogPlace(Prepare(Write("a.csv", Patients())), State);
        Spend(place.Prepare(isWritable: false));
        File.Move(TableSketch.PathOf(place.Beside), TableSketch.PathOf(place.InState));
        File.Move(Folder["a.csv"], Folder["b.csv"]);

        Assert.Equal(1, Charges(Prepare(Folder["b.csv"])));
    }

    [Fact]
    public void Prepare_TheLastExportsFolderWasRemovedUnderTheNode_InheritsWhatTheNodeSaw()
    {
        SharedLogs.Watch();
        Directory.CreateDirectory(Folder["may"]);
        File.CreateSymbolicLink(Folder["current.csv"], Write("may/patients.csv", Patients()));
        string earlier = Spend(Prepare(Folder["current.csv"]));
        OwnerBook.Open(earlier).EnterQuestion(new LoggedQuestion("run", "", "a question", "strict", 10, [], []));

        File.Delete(Folder["current.csv"]);
        Directory.Delete(Folder["may"], recursive: true);
        File.CreateSymbolicLink(Folder["current.csv"], Write("june.csv", Patients()));
        string log = Prepare(Folder["current.csv"]);

        Assert.Equal(1, Charges(log));
        Assert.Single(QuestionLog.Read(log));
        Assert.Empty(_diagnostics);
    }

    [Fact]
    public void Prepare_ARenamedTableWhoseLogHadLostEntries_IsRefused()
    {
        SharedLogs.Watch();
        string earlier = Spend(Prepare(Write("a.csv", Patients())));
        byte[] outdated = File.ReadAllBytes(earlier);
        Spend(earlier);
        File.WriteAllBytes(earlier, outdated);
        File.Move(Folder["a.csv"], Folder["b.csv"]);

        Assert.True(SharedLogs.IsLoss(Assert.Throws<InvalidDataException>(() => Prepare(Folder["b.csv"]))));
    }

    [Fact]
    public void Rescue_UnderARunningJob_RefusesThatJobAndKeepsTheSpendingForTheReturningData()
    {
        SharedLogs.Watch();
        var place = new DisclosureLogPlace(Spend(Prepare(Write("a.csv", Patients()))), State);
        File.Delete(Folder["a.csv"]);
        File.Delete(place.Beside);

        Assert.True(place.Rescue());
        place.Check();
        Assert.Empty(_diagnostics);

        Assert.True(SharedLogs.IsLoss(Assert.Throws<InvalidDataException>(() => Spend(place.Beside))));
        Assert.Equal(2, Charges(Spend(Prepare(Write("a.csv", Patients())))));
    }

    [Fact]
    public void Rescue_FolderIsAwayForAMoment_LeavesItsLogInUse()
    {
        SharedLogs.Watch();
        Directory.CreateDirectory(Folder["share"]);
        var place = new DisclosureLogPlace(Spend(Prepare(Write("share/a.csv", Patients()))), State);
        Directory.Move(Folder["share"], Folder["away"]);
        Assert.True(place.Rescue());
        Directory.Move(Folder["away"], Folder["share"]);

        Assert.Equal(place.Beside, place.InUse());
    }

    [Fact]
    public void Prepare_ReadOnlyExportReplacesTheFolder_ContinuesTheSpending()
    {
        SharedLogs.Watch();
        var place = new DisclosureLogPlace(Spend(Prepare(Write("a.csv", Patients()))), State);
        File.Delete(place.Beside);

        Assert.Equal(1, Charges(place.Prepare(isWritable: false)));
    }

    [Fact]
    public void Prepare_ReadOnlyExportHasAnEarlierLog_IsRefused()
    {
        SharedLogs.Watch();
        var place = new DisclosureLogPlace(Spend(Prepare(Write("a.csv", Patients()))), State);
        File.Copy(place.Beside, Folder["earlier"]);
        Spend(place.Beside);
        File.Copy(Folder["earlier"], place.Beside, overwrite: true);

        Assert.True(SharedLogs.IsLoss(Assert.Throws<InvalidDataException>(() => place.Prepare(isWritable: false))));
    }

    [Fact]
    public void Prepare_ReadOnlyExportLacksTheQuestions_IsRefused()
    {
        SharedLogs.Watch();
        var place = new DisclosureLogPlace(Spend(Prepare(Write("a.csv", Patients()))), State);
        new AskedQuestion("run", "ana", "first", "{}").AppendTo(place.Beside);
        place.Check();
        File.Delete(AskedQuestion.PathOf(place.Beside));

        Assert.True(SharedLogs.IsLoss(Assert.Throws<InvalidDataException>(() => place.Prepare(isWritable: false))));
    }

    [Fact]
    public void Rescue_OverAnEarlierCopy_RevivesNoApproval()
    {
        SharedLogs.Watch();
        var place = new DisclosureLogPlace(Spend(Prepare(Write("a.csv", Patients()))), State);
        var approvals = OwnerFiles.Beside(place.Prepare(isWritable: false));
        var request = Ask.OfCohort("where: age > 50");
        approvals.Submit(request);
        approvals.Decide(request, RequestState.Approved);
        File.Delete(Spend(place.Beside));

        Assert.True(place.Rescue());
        Assert.Equal(RequestState.Pending, approvals.Submit(request));
    }

    [Fact]
    public void Prepare_OnlyTheStateFolderHasALog_TellsTheOwnerThatItContinues()
    {
        var place = new DisclosureLogPlace(Spend(Prepare(Write("a.csv", Patients()))), State);
        place.Prepare(isWritable: false);
        File.Delete(place.Beside);
        _told.Clear();

        Assert.Equal(1, Charges(Prepare(Folder["a.csv"])));
        Assert.Contains($"continues {place.InState}", Assert.Single(_told));
    }

    private static string[] Patients(int seed = 1)
    {
        var random = new Random(seed);
        return ["id,sex,stroke,age,weight,days", .. Enumerable.Range(1, 600).Select(Row)];

        string Row(int id) =>
            $"{id},{(random.Next(5) == 0 ? 'f' : 'm')},{random.Next(10) / 9},{random.Next(20, 90)},"
            + $"{random.Next(50, 99)}.5,{random.Next(1, 900)}";
    }

    private static string Spend(string log)
    {
        OwnerBook.Open(log).Spend(PrivacySpending.Pure(1), PrivacyBudget.Usual);
        return log;
    }

    private static long Charges(string log) => File.Exists(log) ? DisclosureLogFile.Read(log).Spent.Sum(spending => spending.Times) : 0;

    private string Write(string name, IEnumerable<string> lines) => Folder.Write(name, string.Join('\n', lines));

    private string Prepare(string table, string node = "north", string name = "", string[]? offered = null)
    {
        DiagnosticSink.Current = new DiagnosticSink(_diagnostics.Add);
        return new DatasetLog(table, State, Datasets.ReaderOf(table))
        {
            Node = node,
            Name = name,
            Offered = offered ?? [],
            Tell = _told.Add,
        }.Prepare();
    }
}
