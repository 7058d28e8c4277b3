using DemoFl.Analytics.Disclosure;
using DemoFl.Jobs;
using DemoFl.Node;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Sites;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>A table changes between jobs. The first feature is the patient's number, so a split shows whose rows it has.</summary>
public sealed class ChangedTableTests : FolderTests
{
    private const string Schema = """
        {"fields": [{"name": "number", "type": "number", "constraints": {"minimum": 0, "maximum": 9000}},
          {"name": "y", "type": "boolean"}], "target": "y"}
        """;

    private static readonly int[] First = [.. Enumerable.Range(0, 200)];

    private string _file = "may.csv";
    private uint _runs;

    private string Table => Folder[_file];

    [Theory]
    [InlineData(1, "", "rounds=3")]
    [InlineData(3, "", "rounds=3")]
    [InlineData(1, ",seed=2", "rounds=3")]
    [InlineData(1, ",test=0.5", "rounds=3")]
    [InlineData(1, "", "where=number > 50")]
    [InlineData(3, "", "epsilon=1")]
    public void UnchangedTable_HasTheSplitOfANodeWithoutMemory_InTheSameOrder(int visits, string option, string key)
    {
        Write(First, visits: visits);
        var expected = Run(option: option, key: key, keepsBook: false).Rows;
        Run();

        foreach (var rows in new[] { Run(option: option, key: key).Rows, Run(option: option, key: key).Rows })
        {
            Assert.Equal(IndicesOf(expected.Train), IndicesOf(rows.Train));
            Assert.Equal(IndicesOf(expected.Test), IndicesOf(rows.Test));
        }

        static IEnumerable<int> IndicesOf(Dataset part) => Enumerable.Range(0, part.Count).Select(part.RowOf);
    }

    [Fact]
    public void Persons_ThatComeLeaveReturnAndGainVisits_KeepTheirSides()
    {
        Write(First);
        var job = Run();
        var sides = SidesOf(job.Rows);
        (int From, int Count, int Visits)[] exports = [(0, 201, 1), (150, 2000, 1), (0, 120, 2), (0, 2200, 1)];
        foreach (var (from, count, visits) in exports)
        {
            Write(Enumerable.Range(from, count).Reverse(), visits: visits);
            job = Run(job.Model);

            Assert.False(job.Rows.HasSeenTest);
            Assert.All(SidesOf(job.Rows), person =>
                Assert.True(sides.TryAdd(person.Key, person.Value) || sides[person.Key] == person.Value)
            );
        }

        // The standard deviation of the newcomers' share is 0.009.
        Assert.InRange(sides.Where(person => person.Key >= First.Length).Average(person => person.Value ? 1 : 0), 0.17, 0.23);
    }

    [Fact]
    public void RenamedExport_KeepsTheSides_AlsoForReadersBesideTheNode()
    {
        Write(First);
        var first = Run();
        OwnerBook.Open($"{Table}.book").EnterQuestion(new LoggedQuestion("1", "", "the preparation", "strict", 10, [], []));
        _file = "june.csv";
        Write(First.Prepend(900));

        var second = Run(first.Model);

        Assert.False(second.Rows.HasSeenTest);
        Assert.Equal(HeldOut(first.Rows), HeldOut(second.Rows).Except([900]));
        Assert.Equal(HeldOut(second.Rows), HeldOut(Datasets.Load(Table, JobOf("rounds=3").Table!, DatasetLimits.None)));
    }

    [Fact]
    public void Split_WhenTheLogMovesToTheStateFolder_MovesWithIt()
    {
        Write(First);
        Run();

        string moved = new DisclosureLogPlace($"{Table}.book", Folder["state"]).Prepare(isWritable: false);

        Assert.Equal(File.ReadAllBytes(SplitPath()), File.ReadAllBytes(Assert.Single(DisclosureLogPlace.SplitsBeside(moved))));
    }

    [Theory]
    [InlineData("no identifiers")]
    [InlineData("no identifiers, renamed")]
    [InlineData("some identifiers")]
    [InlineData("new pseudonyms")]
    [InlineData("renumbered")]
    [InlineData("memory lost")]
    public void Change_ThatNoMemoryCanFollow_WarnsOfTheModelsThatDescendFromEarlierOnes(string change)
    {
        using var warnings = new OwnerWarnings(Folder.Path);
        Write(First, (patient, row) => IdentifierOf(patient, row, export: 1));
        var first = Run();
        Assert.False(Run(first.Model).Rows.HasSeenTest);
        _file = change.EndsWith("renamed", StringComparison.Ordinal) ? "june.csv" : _file;
        Write(First.Prepend(900), (patient, row) => IdentifierOf(patient, row, export: 2));
        if (change == "memory lost")
        {
            File.Delete(SplitPath());
        }

        var fresh = Run();
        Assert.False(fresh.Rows.HasSeenTest || Run(fresh.Model).Rows.HasSeenTest || warnings.Has("does not evaluate"));

        var continued = Run(first.Model);
        Assert.True(continued.Rows.HasSeenTest && warnings.Has("does not evaluate"));
        Assert.True(Run(continued.Model).Rows.HasSeenTest);
        Assert.True(Run("an unknown model").Rows.HasSeenTest);

        string IdentifierOf(int patient, int row, int export) =>
            change switch
            {
                "some identifiers" => patient % 4 == 0 ? "" : $"p{patient}",
                "new pseudonyms" => $"e{export}-{patient}",
                "renumbered" => $"p{row}",
                "memory lost" => $"p{patient}",
                _ => "",
            };
    }

    [Theory]
    [InlineData(",seed=2", "rounds=3")]
    [InlineData(",test=0.1", "rounds=3")]
    [InlineData(",test=0", "rounds=3")]
    [InlineData("", "where=number > 50")]
    [InlineData("", "epsilon=1")]
    public void Model_OfAnotherSplitOfTheSameTable_Warns(string option, string key)
    {
        Write(First, visits: 2);
        var other = Run(option: option, key: key);
        var usual = Run();

        Assert.True(Run(other.Model).Rows.HasSeenTest);
        Assert.False(Run(usual.Model).Rows.HasSeenTest);
    }

    /// <summary>Otherwise an analyst could ask whether a site has a patient whom only one of two filters selects.</summary>
    [Fact]
    public void Model_OfAnotherFilter_WarnsEvenIfItSelectsTheSameRows()
    {
        Write(First);

        Assert.True(Run(Run(key: "where=number != 900").Model).Rows.HasSeenTest);
    }

    [Fact]
    public void Checkpoint_OfAnEarlyRound_WarnsOnlyIfItsOwnRunHadAnotherSplit()
    {
        Write(First, (_, _) => "");
        Run();
        Write(First.Prepend(900), (_, _) => "");
        Run();

        Assert.True(Run($"{CheckpointOf(1)}").Rows.HasSeenTest);
        Assert.False(Run($"{CheckpointOf(2)}").Rows.HasSeenTest);
    }

    [Fact]
    public void Model_ThatNoRunHasTrainedOnThisTable_DoesNotWarn()
    {
        Write(First, (_, _) => "");
        var first = Run("pretrained");
        Write(First.Prepend(900), (_, _) => "");
        Assert.False(Run("pretrained").Rows.HasSeenTest);

        _file = "registry.csv";
        Write(Enumerable.Range(1000, 200), (_, _) => "");
        Assert.False(Run(first.Model).Rows.HasSeenTest);
    }

    [Fact]
    public void File_HasHashesUnderItsOwnKey_AndIsPrivate()
    {
        Write(First);
        Run();
        var stored = JsonNode.Parse(File.ReadAllText(SplitPath()))!;
        File.Delete(SplitPath());
        Run();
        var again = JsonNode.Parse(File.ReadAllText(SplitPath()))!;

        Assert.Equal(1, (int)stored["version"]!);
        Assert.Equal(40, HashesIn(stored).Length);
        Assert.Empty(HashesIn(stored).Intersect(HashesIn(again)));
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(SplitPath()) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));

        static string[] HashesIn(JsonNode file) =>
            [.. Convert.FromBase64String((string)file["heldOut"]!).Chunk(8).Select(Convert.ToHexString)];
    }

    [Theory]
    [InlineData("{\"version\":1,\"key\":\"AA", "is damaged. Restore it")]
    [InlineData("{\"version\":1}", "is damaged. Restore it")]
    [InlineData("{\"version\":2}", "of a later format version")]
    public void File_ThatCannotBeRead_IsRefusedAndKept(string content, string message)
    {
        Write(First);
        Run();
        File.WriteAllText(SplitPath(), content);

        Assert.Contains(message, Assert.Throws<InvalidDataException>(() => Run()).Message, StringComparison.Ordinal);
        Assert.Equal(content, File.ReadAllText(SplitPath()));
    }

    [Fact]
    public void Files_OfManyFilters_AreLimitedToThoseInUse()
    {
        Write(First);
        Run();
        string usual = SplitPath();
        File.SetLastWriteTimeUtc(usual, DateTime.UnixEpoch);
        for (int day = 1; day < 20; day++)
        {
            File.SetLastWriteTimeUtc(Folder.Write($"{_file}.book.split-{day}", ""), DateTime.UnixEpoch.AddDays(day));
        }

        Run();
        Run(key: "where=number > 50");

        Assert.Equal(20, DisclosureLogPlace.SplitsBeside($"{Table}.book").Length);
        Assert.True(File.Exists(usual));
    }

    private static int[] PatientsIn(Dataset rows) =>
        [.. Enumerable.Range(0, rows.Count).Select(row => (int)rows.FeaturesOf(row)[0]).Distinct().Order()];

    private static Hash256 CheckpointOf(uint run) => Hash256.Of(BitConverter.GetBytes(~run));

    private static int[] HeldOut(TrainTest rows) => PatientsIn(rows.Test);

    /// <summary>Whether each patient is held out. It throws for a patient who is on both sides.</summary>
    private static Dictionary<int, bool> SidesOf(TrainTest rows) =>
        PatientsIn(rows.Train).Select(patient => (patient, false)).Concat(HeldOut(rows).Select(patient => (patient, true))).ToDictionary();

    private string SplitPath() => Assert.Single(DisclosureLogPlace.SplitsBeside($"{Table}.book"));

    private void Write(IEnumerable<int> patients, Func<int, int, string>? identifierOf = null, int visits = 1)
    {
        identifierOf ??= (patient, _) => $"p{patient}";
        var lines = patients.Select((patient, row) => $"{identifierOf(patient, row)},{patient},{patient * patient % 17 < 8}");
        File.WriteAllLines(Table, lines.SelectMany(line => Enumerable.Repeat(line, visits)).Prepend("patient_id,number,y"));
    }

    private Relay.Job JobOf(string key) => JobFactory.Make(JobFile.Read(null, [$"schema={Folder.Write("s.json", Schema)}", key]));

    /// <summary>Reads the table as a newly started node does for a new run, and ends that run with a new model.</summary>
    private (TrainTest Rows, string Model) Run(string start = "", string option = "", string key = "rounds=3", bool keepsBook = true)
    {
        var job = JobOf(key);
        var run = new RunId(++_runs);
        string state = Directory.CreateDirectory(Folder["state"]).FullName;
        var source = new DataSource(Table + option, new DataPartition(), DatasetLimits.None, state)
        {
            Parties = ["north"],
            Log = new DatasetLog(Table, state, Datasets.ReaderOf(Table)) { Node = "north" },
        };
        var terms = new JobTerms(job.Rules.Training.Model, job.Table!.Input, 2, job.Parameters, Layout.Masked, 3, 3)
        {
            Table = job.Table,
            Noise = job.Rules.Noise,
            Run = run,
            StartSha256 = start,
        };
        OwnerBook.Open(source.BookOf(0));
        var rows = source.Load(1, terms, keepsBook)[0];
        var model = Hash256.Of(BitConverter.GetBytes(_runs));
        source.DrawsOf(0).AddModels(run, [CheckpointOf(_runs), model]);
        return (rows, $"{model}");
    }
}
