namespace DemoFl.Cli.Tests.Nodes;

/// <summary><c>demofl node policy check</c>, in this process.</summary>
public sealed class PolicyCheckTests : FolderTests
{
    [Fact]
    public async Task Check_PolicyAlone_ShowsWhatItSays()
    {
        var (exitCode, output, error) = await CheckAsync("layouts: [masked, rotating]\nmax-rounds: 20\n");
        Assert.Equal((ExitCode.Success, ""), (exitCode, error));
        Assert.Matches(@"(?m)^  layouts +masked, rotating$", output);
        Assert.Matches(@"(?m)^  max-rounds +20$", output);
        Assert.DoesNotContain("job", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Check_JobThatIsAccepted_SaysSoAndWhatItCannotTell()
    {
        string job = Folder.Write("job.yaml", "model: mlp:64\nleaders: 5\n");
        var (exitCode, output, _) = await CheckAsync("models: mlp:*\nmin-leaders: 5\nservers: fl\nmax-rounds: 20\n", "--job", job);
        Assert.Equal(ExitCode.Success, exitCode);
        Assert.Contains($"{job} would be accepted, as far as a job file shows.", output, StringComparison.Ordinal);
        Assert.Contains("servers, max-rounds.", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Check_JobThatIsRefused_NamesEverySettingAndExitsSo()
    {
        string job = Folder.Write("job.yaml", "model: cnn\nepochs: 5\nupload-deadline: 10s\nk-min: 3\nlayout: rotating\n");
        const string Policy = "models: [softmax, mlp:*]\nmax-epochs: 2\nmin-upload-deadline: 1m\nmin-k: 4\nlayouts: masked\nmin-leaders: 5\n";
        var (exitCode, output, _) = await CheckAsync(Policy, "--job", job);
        Assert.Equal(ExitCode.Refused, exitCode);
        string[] settings = ["models", "layouts", "min-leaders", "min-k", "max-epochs", "min-upload-deadline"];
        Assert.All(settings, s => Assert.Matches($"(?m)^  {s}: \\S", output));

        var (_, json, _) = await CheckAsync(Policy, "--job", job, "--json");
        var facts = JsonNode.Parse(json)!;
        Assert.Equal(settings, facts["refuses"]!.AsArray().Select(r => r!.GetValue<string>().Split(':')[0]));
        Assert.Equal("softmax, mlp:*", facts["policy"]!["models"]!.GetValue<string>());
    }

    [Fact]
    public async Task Check_JobThatStandardizes_IsRefusedWhereThatIsNot() => Assert.Contains(
        "standardize: ", (await CheckAsync("standardize: false\nmodels: mlp:*\n", "--set", "standardize=true")).Output, StringComparison.Ordinal);

    [Theory]
    [InlineData(Hosting.Kits.KitTemplates.Policy, "3", "`two-sites: true` in the job and in each owner's policy")]
    [InlineData(Hosting.Kits.KitTemplates.Policy + "two-sites: true", "3", "would be accepted")]
    [InlineData("min-k: 2", "3", "floor of 3")]
    [InlineData("min-k: 2", "2", "would be accepted")]
    [InlineData("two-sites: true", "4", "floor of 4")]
    [InlineData("two-sites: true\nmin-k: 4", "3", "accepted is 4 or more")]
    public async Task Check_JobOfTwoSites_AppliesTheNodesFloorToo(string policy, string floor, string verdict) =>
        Assert.Contains(verdict, (await CheckAsync(policy, "--set", "two-sites=true", "--min-k", floor)).Output, StringComparison.Ordinal);

    [Theory]
    [InlineData("--set=layout=plain", "only with --allow-plain.")]
    [InlineData("--set=task=table-one --set=schema=s.json --set=min-rows=2", "only with --allow table-one --min-rows 2.")]
    public async Task Check_JobThatNeedsOptions_NamesThem(string job, string options) =>
        Assert.Contains(options, (await CheckAsync("min-k: 3", job.Split(' '))).Output, StringComparison.Ordinal);

    [Fact]
    public async Task Check_JobBySetAlone_IsJudged() =>
        Assert.Equal(ExitCode.Refused, (await CheckAsync("max-epochs: 2\n", "--set", "epochs=3")).ExitCode);

    [Fact]
    public async Task Check_Plan_NamesItsColumnsThatThePolicyOmits()
    {
        string[] fields = ["age", "dose", "unused"];
        var schema = new { fields = fields.Select(name => new { name, type = "number" }) };
        string path = Folder.Write("schema.json", System.Text.Json.JsonSerializer.Serialize(schema));
        string plan = Folder.Write(
            "plan.yaml", "task: study\nschema: schema.json\nquestions:\n  one:\n    task: table-one\n    columns: [age, dose]\n");

        Assert.Contains("omits: dose.", (await CheckAsync("columns: [age]", "--job", plan)).Output, StringComparison.Ordinal);
        Assert.DoesNotContain("omits", (await CheckAsync("columns: [age, dose]", "--job", plan)).Output, StringComparison.Ordinal);

        File.Delete(path);
        Assert.Equal(ExitCode.Success, (await CheckAsync("columns: [age]", "--job", plan)).ExitCode);
    }

    private Task<(int ExitCode, string Output, string Error)> CheckAsync(string policy, params string[] more) =>
        ConsoleRun.InvokeAsync(["node", "policy", "check", Folder.Write("policy.yaml", policy), .. more]);
}
