using DemoFl.Ledger;

namespace DemoFl.Cli.Tests;

/// <summary>A ledger's defaults give a good model, or a warning.</summary>
[Slow]
public sealed class LedgerDefaultsTests : FolderTests
{
    private string _errors = "";

    private LedgerState Last => new LedgerFolder(Folder["run", "ledger"]).Open().State;

    /// <summary>The risks 0.1, 0.5 and 0.9 are linear in the logit, so the best log loss is the mean of the groups' entropies.</summary>
    [Theory]
    [InlineData("parties=3 rounds=60")]
    [InlineData("parties=4 garbage=1")]
    public async Task Run_WideBoundsAndMissingValues_ReachesTheBestLossWithoutAWarning(string settings)
    {
        Assert.Empty(await WarningsAsync(settings));

        double best = (Math.Log(2) - (0.1 * Math.Log(0.1)) - (0.9 * Math.Log(0.9))) / 2;
        string measures = await SucceedAsync("model", "evaluate", Folder["run", "model.safetensors"], "--data", Folder["t.csv"], "--json");
        Assert.Equal(best, (double)JsonNode.Parse(measures)!["loss"]!, 0.01);
        await SucceedAsync("ledger", "verify", Folder["run"]);
    }

    [Theory]
    [InlineData("rounds=2", "has not converged")]
    [InlineData("rounds=2 epsilon=0.1", "The noise may keep")]
    [InlineData("rounds=2 epsilon=1000", "may not converge in 2 blocks")]
    [InlineData("rounds=2 epsilon=1000 lr=1 rule=nearest", "the last step is too large")]
    [InlineData("rounds=2 epsilon=1000 lr=0.01", "compares only directions")]
    public async Task Run_PoorSettings_WarnsOnce(string settings, string expected) =>
        Assert.Contains(expected, Assert.Single(await WarningsAsync(settings)), StringComparison.Ordinal);

    [Theory]
    [InlineData("lr=0.02", "sqrt", 1, false)]
    [InlineData("l2-penalty=1", "sqrt", 1, false)]
    [InlineData("example-clip=1", "adaptive", 1, true)]
    [InlineData("epsilon=9", "adaptive", 2, false)]
    [InlineData("epsilon-round=9", "adaptive", 2, false)]
    public async Task Run_ExplicitKeys_AreKeptAndNoiseForbidsScalesFromRows(string settings, string schedule, double clip, bool hasScales)
    {
        await WarningsAsync($"rounds=1 {settings}");
        Assert.Equal((schedule, clip, hasScales), (Last.Terms.RateSchedule.Name, Last.Terms.Clip, !Last.Scales.Columns.IsEmpty));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Run_Network_IsOverfittedOnlyWithRandomLabelsAndASmallPenalty(bool isRandom, bool hasSmallPenalty)
    {
        var random = new Random(1);
        List<string> lines = ["a,b,c,d,e,f,g,h,label"];
        for (int row = 0; row < 300; row++)
        {
            int[] cells = [.. Enumerable.Range(0, 8).Select(_ => random.Next(100))];
            int cause = isRandom ? random.Next(100) : cells[0];
            lines.Add($"{string.Join(',', cells)},{cause / 50}");
        }

        string table = Folder.Write("t.csv", string.Join('\n', lines));
        string job = Folder.Write("job.yaml", $"layout: ledger\nparties: 3\nrounds: 60\nmodel: mlp:32\ndata: csv:{table},test=0.5\n");
        string[] penalty = hasSmallPenalty ? ["--set=lr-schedule=adaptive", "--set=l2-penalty=0.3"] : [];

        await SucceedAsync(["run", job, "--folder", Folder["run"], .. penalty]);

        Assert.Equal(isRandom && hasSmallPenalty, _errors.Contains("is overfitted", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Run_LittleNoiseAndAPoorModel_TellsTheOwnerButNotTheReport()
    {
        Assert.Empty(await WarningsAsync("rounds=50 epsilon=1000"));
        Assert.Contains("fits the training rows on this machine poorly", _errors, StringComparison.Ordinal);
        Assert.Contains("[ledger-poor-fit]", _errors, StringComparison.Ordinal);
        Assert.DoesNotContain("ledger-poor-fit", File.ReadAllText(Folder["run", "report.json"]), StringComparison.Ordinal);
    }

    /// <summary>The policy ends the institution just before it would listen.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Institution_NewData_HearsOfItsDisclosureLogOnlyWithNoise(int epsilon)
    {
        foreach (char name in "abc")
        {
            await SucceedAsync("keys", "node", $"--name={name}", "--out", Folder.Path);
        }

        var peers = "abc".Select((name, i) => $"{Folder[$"{name}.pub"]}=https://localhost:{i + 1}");
        await SucceedAsync(["keys", "peers", "--run=trial", "--out", Folder["peers.yaml"], .. peers]);
        string table = Folder.Write("t.csv", "x,y\n" + string.Concat(Enumerable.Range(0, 100).Select(i => $"{i % 7}.5,{i % 2}\n")));
        string job = Folder.Write("job.yaml", $"layout: ledger\ndata: {table}\nepsilon: {epsilon}\n");
        string[] places = ["--peers", Folder["peers.yaml"], "--keys", Folder.Path, "--folder", Folder["run"], "--data", table];
        string policy = Folder.Write("policy.yaml", "models: cnn");

        var (_, _, error) = await ConsoleRun.InvokeAsync(["institution", job, "--name=a", "--allow-ledger", "--policy", policy, .. places]);

        Assert.Contains("does not send its gradient", error, StringComparison.Ordinal);
        Assert.Equal(epsilon > 0, error.Contains("begins empty", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Run_LargePenalty_IsNoFailureToConverge() =>
        Assert.Empty(await WarningsAsync("rounds=40 lr-schedule=adaptive l2-penalty=100"));

    [Fact]
    public async Task Resume_LedgerWithTheEarlierDefaults_KeepsItsTerms()
    {
        await WarningsAsync("rounds=1 lr=0.02");
        await WarningsAsync("rounds=2", "--resume");
        Assert.Equal((2, false), (Last.Height, Last.Terms.IsExtended));
    }

    [Theory]
    [InlineData("rounds=2")]
    [InlineData("rounds=2 l2-penalty=0.00001")]
    public async Task Resume_AdaptiveLedgerWithOtherValuesThanTheDefaults_KeepsItsTerms(string settings)
    {
        await WarningsAsync("model=mlp:2 rounds=1 lr-schedule=adaptive lr=0.5 example-clip=7 l2-penalty=0.00001");
        await WarningsAsync($"model=mlp:2 {settings}", "--resume");
        Assert.Equal((2, 0.00001), (Last.Height, Last.Terms.L2Penalty));
    }

    /// <summary>scikit-learn's default logistic regression has this log loss on the standardised years.</summary>
    [Theory]
    [InlineData("softmax")]
    [InlineData("mlp:2")]
    public async Task Run_Unconverged_IsComparedWithTheLogLossOfScikitLearn(string model) =>
        Assert.Contains("reaches 0.509.", Assert.Single(await WarningsAsync($"rounds=1 model={model}")), StringComparison.Ordinal);

    private async Task<string> SucceedAsync(params string[] arguments)
    {
        var (code, output, error) = await ConsoleRun.InvokeAsync(arguments);
        Assert.True(code == ExitCode.Success, error);
        _errors += error;
        return output;
    }

    private async Task<string[]> WarningsAsync(string settings, params string[] options)
    {
        (string Year, int Ill)[] groups = [("2019", 10), ("2020", 50), ("2021", 90), ("", 50)];
        var rows = groups.SelectMany(group => Enumerable.Range(0, 100).Select(i => $"{group.Year},{i < group.Ill}\n"));
        string table = Folder.Write("t.csv", "year,ill\n" + string.Concat(rows));
        string schema = Folder.Write(
            "schema.json",
            """
            {"target": "ill", "fields": [
              {"name": "year", "type": "number", "constraints": {"minimum": 0, "maximum": 5000}}, {"name": "ill", "type": "boolean"}]}
            """
        );
        string job = Folder.Write("job.yaml", $"layout: ledger\nparties: 3\nschema: {schema}\ndata: csv:{table},test=0\n");
        await SucceedAsync(["run", job, "--json", "--folder", Folder["run"], .. settings.Split(' ').Select(s => $"--set={s}"), .. options]);
        return [.. JsonNode.Parse(File.ReadAllText(Folder["run", "report.json"]))!["warnings"]!.AsArray().Select(w => (string)w!)];
    }
}
