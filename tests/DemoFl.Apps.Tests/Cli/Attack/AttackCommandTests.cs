using DemoFl.Cli.Tests.Errors;
using DemoFl.Lab.Attack;

namespace DemoFl.Cli.Tests.Attack;

public sealed class AttackCommandTests
{
    private const string LeadersMessage = "--leaders is {n}; it must be {n} to {n}.";
    private const string CorruptMessage = "--corrupt is {n}; it must be 0 to the number of leaders, {n}.";
    private const string ModelMessage = "The model '{model}' has {n} parameters on these data; with {n} leaders and fewer than {n}, chance looks like "
        + "success. Give a larger one by --model, such as mlp:128.";

    private const string LiarsMessage = "--liars is {n}; it must be 1 to {n}.";
    private const string DifferencingMessage = "--differencing takes only --data, --model and --json. Remove the other options.";
    private const string RulesMessage = "--liars requires --rules. Add --rules, or remove --liars.";
    private const string EitherMessage = "--leaders and --corrupt configure the privacy attack and cannot be combined with --rules. Remove them or --rules.";

    private static readonly string[] Small = ["--data", "generated:train=160,test=1,size=8", "--model", "mlp:48"];

    [Fact]
    public async Task Attack_EveryAdversary_LearnsWhatIsPromisedAndNoMore()
    {
        var facts = await AttackCommand.Create().FactsAsync([.. Small, "--leaders", "2"]);
        Assert.True(facts["asPromised"]!.GetValue<bool>());
        Assert.Equal((3610, 7, 2), (facts.Number("dimension"), facts.Number("parties"), facts.Number("leaders")));
        double bound = facts["bound"]!.GetValue<double>();
        Assert.Equal(5 / Math.Sqrt(3610), bound, 1e-12);

        var rows = facts["results"]!.AsArray().Select(r => r!.AsObject()).ToArray();
        Assert.Equal(["Algorithm 1", "masked", "masked", "masked", "rotating", "rotating", "rotating"], rows.Select(r => r.Text("scheme")));
        Assert.Equal([true, false, false, true, false, false, true], rows.Select(r => r["recoveryExpected"]!.GetValue<bool>()));
        Assert.All(rows, r => Assert.InRange(
            r["cosine"]!.GetValue<double>(), r["recoveryExpected"]!.GetValue<bool>() ? AttackResult.Recovered : 0,
            r["recoveryExpected"]!.GetValue<bool>() ? 1.000001 : bound));
    }

    [Fact]
    public async Task Attack_CorruptGiven_ShowsThatNumberInATable()
    {
        var (output, _) = await AttackCommand.Create().RunAsync([.. Small, "--leaders", "4", "--corrupt", "3"]);
        string[] rows = [.. output.Split('\n').Where(l => l.Contains("  coordinator and ", StringComparison.Ordinal))];
        Assert.Equal(2, rows.Length);
        Assert.All(rows, row => Assert.Contains("coordinator and 3 of 4 leaders", row, StringComparison.Ordinal));
        Assert.All(rows, row => Assert.EndsWith("nothing, as expected", row, StringComparison.Ordinal));
        Assert.Contains("All results match the threat model.", output, StringComparison.Ordinal);
    }

    /// <summary>Of three liars among 21 nothing but the mean takes harm, and whatever comes late or twice is refused.</summary>
    [Slow]
    [Fact]
    public async Task Rules_ThreeLiars_SpoilTheMeanAlone()
    {
        var facts = await AttackCommand.Create().FactsAsync("--rules", "--data", "generated:train=420,test=300,size=14,modes=1,shift=1");
        var rows = facts["rules"]!.AsArray().Select(r => (Rule: r!["rule"]!.GetValue<string>(), Errors: r["errors"]!.AsObject().ToDictionary(e => e.Key, e => e.Value!.GetValue<double>()))).ToArray();
        Assert.Equal(10, rows.Length);
        Assert.True(rows[0].Errors["flipped signs"] > 70);
        Assert.All(rows[1..], row => Assert.All(row.Errors, error => Assert.InRange(error.Value, 0, row.Errors["none"] + 15)));
        Assert.All(facts["messages"]!.AsArray(), message => Assert.True(message!["refused"]!.GetValue<bool>()));
        Assert.Equal(6, facts["messages"]!.AsArray().Select(m => m!["reason"]!.GetValue<string>()).Distinct().Count());
    }

    [Fact]
    public async Task Differencing_DropoutAndSampling_IsolateSitesOnlyWithoutTheCures()
    {
        var facts = await AttackCommand.Create().FactsAsync("--differencing", "--data", "generated:train=240,test=40,size=8");
        var rows = facts["results"]!.AsArray();
        Assert.Equal([1, 0, 12, 0, 10, 0], rows.Select(row => (int)row!["isolated"]!));
        Assert.Equal([true, false, true, false], rows.Take(4).Select(row => (double)row!["cosine"]! > 0.9));
    }

    [Fact]
    public async Task Differencing_WithoutTestExamples_IsRefused()
    {
        using var folder = new TemporaryFolder();
        string table = folder.Write("t.csv", "x,label\n" + string.Concat(Enumerable.Range(0, 48).Select(i => $"{i % 7},{i % 2}\n")));
        string[] arguments = ["--differencing", "--data", $"csv:{table},test=0"];
        var refusal = await Assert.ThrowsAsync<CliException>(() => AttackCommand.Create().RunAsync(arguments));
        ErrorTable.AssertSays("--data has no test examples. Use a dataset that has some.", refusal.ExitCode, refusal.Message);
    }

    [Theory]
    [InlineData("--differencing --rules", DifferencingMessage)]
    [InlineData("--leaders 1", LeadersMessage)]
    [InlineData("--leaders 16", LeadersMessage)]
    [InlineData("--corrupt 4", CorruptMessage)]
    [InlineData("--corrupt -1", CorruptMessage)]
    [InlineData("--rules --liars 0", LiarsMessage)]
    [InlineData("--rules --liars 10", LiarsMessage)]
    [InlineData("--liars 2", RulesMessage)]
    [InlineData("--rules --corrupt 2", EitherMessage)]
    [InlineData("--model softmax", ModelMessage)]
    [InlineData("--model mlp:48 --leaders 15", ModelMessage)]
    public async Task Attack_OutOfRange_SaysExactlyThat(string line, string message)
    {
        string[] arguments = ["--data", "generated:train=160,test=1,size=8", .. line.Split(' ')];
        var refusal = await Assert.ThrowsAsync<CliException>(() => AttackCommand.Create().RunAsync(arguments));
        ErrorTable.AssertSays(message, refusal.ExitCode, refusal.Message);
    }

    [Theory]
    [InlineData(true, 0.995, true)]
    [InlineData(true, 0.98, false)]
    [InlineData(false, 0.009, true)]
    [InlineData(false, 0.011, false)]
    public void Result_Measured_IsAsPromisedOrSaysSoLoudly(bool isRecoveryExpected, double cosine, bool isAsPromised)
    {
        var result = new AttackResult("masked", "coordinator", 3, cosine, 0.01, isRecoveryExpected);
        Assert.Equal(isAsPromised, result.IsAsPromised);
        Assert.Equal(!isAsPromised, result.Verdict.Contains("NOT", StringComparison.Ordinal) || result.Verdict.Contains("LEAKS", StringComparison.Ordinal));
        var good = new AttackResult("masked", "coordinator", 3, 0, 0.01, false);
        Assert.Equal(isAsPromised, new AttackReport(null!, [good, result], 0).IsAsPromised);
    }
}
