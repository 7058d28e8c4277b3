using DemoFl.Cli.Tests.Errors;
using DemoFl.Hosting.Runs;
using DemoFl.Jobs;

namespace DemoFl.Cli.Tests;

public sealed class LocalPartiesTests : FolderTests
{
    [Theory]
    [InlineData("--set rounds=1", "needs three parties")]
    [InlineData("--party server=c.csv", "not a party's name")]
    [InlineData("--party a=c.csv", "Two parties are named")]
    [InlineData("--party c.csv --set parties=4", "parties is 4, but 3")]
    [InlineData("--party c.csv --party d.csv --set layout=ledger --set data=generated", "splits one dataset")]
    [InlineData("--party c.csv --set partition=shards:2", "partition is set")]
    public async Task Run_PartiesThatDoNotFit_AreRefused(string arguments, string words)
    {
        string[] line = ["--folder", Folder["run"], "--party", "a=a.csv", "--party", "b.csv", .. arguments.Split(' ')];

        var error = await Assert.ThrowsAsync<CliException>(() => RunCommand.Create().RunAsync(line));

        Assert.Contains(words, error.Message, StringComparison.Ordinal);
        Assert.Contains(ErrorTable.Rows, row => row.ExitCode == error.ExitCode && row.Pattern.IsMatch(error.Message));
    }

    [Theory]
    [InlineData("sout.csv", typeof(FileNotFoundException), "sout.csv")]
    [InlineData("a.csv,mapping=sout.json", typeof(InvalidDataException), "sout.json")]
    public async Task Run_MistypedPath_LeavesNoRun(string party, Type failure, string path)
    {
        string table = Folder.Write("a.csv", "x,y\n1,0\n2,1\n");
        string[] line = ["--folder", Folder["run"], "--party", table, "--party", table, "--party", Folder[party]];

        var error = await Assert.ThrowsAsync(failure, () => RunCommand.Create().RunAsync(line));

        Assert.Contains(path, error.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Folder["run"]));
    }

    [Fact]
    public void Read_TablesWithOptions_KeepsThemApartFromNames()
    {
        var (job, parties) = LocalParties.Read(null, [], ["a.xlsx,sheet=May", "east=b.csv,test=0.1", "t/year=2020"], [], Folder.Path);

        Assert.Equal([new("node-001", "a.xlsx,sheet=May"), new("east", "b.csv,test=0.1"), new("node-003", "t/year=2020")], parties);
        Assert.Equal((3, 3, false), (job.Parties, job.Processes, job.Evaluate));
    }

    [Theory]
    [InlineData("epsilon: 3", "external", 3, 200)]
    [InlineData("parties: 12", "external", 12, 10)]
    [InlineData("sites: [a, b, c, d]", "external", 4, 10)]
    [InlineData("model: cnn", "cnn", 3, 10)]
    public void Read_OneTrainer_FillsInWhatTheJobLeavesOpen(string text, string model, int count, int rounds)
    {
        File.WriteAllText(Folder["job.yaml"], text);

        var (job, parties) = LocalParties.Read(Folder["job.yaml"], [], [], ["party.py:trainer"], Folder.Path);

        Assert.Equal((model, count, count, rounds), (job.Model, parties.Length, job.Processes, job.Rounds));
        Assert.Equal(model == "cnn" ? "random" : Folder["start.safetensors"], job.Start);
    }

    [Theory]
    [InlineData("unix:a.sock", "parties=3", 3)]
    [InlineData("unix:a.sock", "parties=1000", 4)]
    [InlineData("unix:a.sock", "parties=20 leaders=5", 6)]
    [InlineData("unix:a.sock", "parties=7 processes=3", 3)]
    [InlineData("unix:a.sock", "parties=7 processes=9", 7)]
    [InlineData("party.py", "parties=7 processes=3", 3)]
    public void Read_Trainers_ShareNodeProcesses(string trainer, string keys, int processes) =>
        Assert.Equal(
            processes,
            LocalParties.Read(null, [.. keys.Split(' '), "start=a.safetensors"], [], [trainer], Folder.Path).Job.Processes
        );

    [Fact]
    public async Task DryRun_Trainer_ListsThePartiesAndStartsNothing()
    {
        var plan = await RunCommand.Create().FactsAsync("--dry-run", "--folder", Folder["run"], "--trainer", "party.py");

        Assert.Equal("trainer:party.py", plan["partyData"]!.AsObject().Text("node-003"));
        Assert.False(Directory.Exists(Folder["run"]));
    }

    [Fact]
    public void Set_JsonArrayOfStrings_IsAListAndOtherBracketsAreText()
    {
        var job = LocalJob.Read(null, ["task=histogram", "column=[mg]", """range=["0", "9"]"""]);

        Assert.Equal(("[mg]", "0,9"), (job.Texts["column"], job.Texts["range"]));
        Assert.Throws<SettingsException>(() => LocalJob.Read(null, ["""purpose=["a"]"""]));
    }
}
