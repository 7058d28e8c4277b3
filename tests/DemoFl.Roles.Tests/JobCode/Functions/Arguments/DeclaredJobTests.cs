using DemoFl.Hosting;
using DemoFl.Rounds.Functions;
using static DemoFl.JobCode.Tests.FunctionSites;

namespace DemoFl.JobCode.Tests;

/// <summary>Nodes with owners, and a driver that checks nothing itself.</summary>
[Slow]
public sealed class DeclaredJobTests : CodeFolderTests
{
    private const string Sites = """
        import demofl

        @demofl.summed(model=demofl.formula)
        def length(table, model, beta=0):
            return float(len(model))

        """;

    private const string Rules = """
        argument-rules={"functions":[{"name":"length","parameters":[{"name":"model","kind":"Formula"},{"name":"beta","kind":"Numbers"}]}]}
        """;

    [SandboxFact]
    public async Task Call_ThatBreaksADeclaration_IsRefusedByEachNodeWithoutACharge()
    {
        await using var federation = await StartWithCodeAsync();
        var job = await federation.OpenFunctionsAsync($"code={Folder["code"]}", Rules, "max-calls=1", "heartbeat=9s");
        var refused = job.CallAsync(Length("~ I(age[1])"), default);
        string request = await RequestAsync(federation);
        Assert.Contains("length(model: a formula of DemoFl's grammar; beta: numbers)", request, StringComparison.Ordinal);
        Assert.Contains("A free number, coefficient or formula can still single out one person", request, StringComparison.Ordinal);
        Assert.StartsWith("MEDIUM", request, StringComparison.Ordinal);
        Assert.DoesNotMatch("could be code|heartbeat|k-min|argument-rules", request);

        await federation.ApproveAllAsync();
        var faults = (await Assert.ThrowsAsync<CallFailedException>(() => refused)).Faults;
        Assert.Equal([CallFault.BadArguments], faults.Values.Distinct());
        Assert.Equal(3, InterpreterStarts);
        Assert.Equal(3 * "~ age + secret".Length, NumberIn((await job.CallAsync(Length("~age+secret"), default)).Value));
    }

    [SandboxFact]
    public async Task Job_WithoutTheDeclarationsOfItsCode_SaysSoAndRunsNoFunction()
    {
        await using var federation = await StartWithCodeAsync();
        var job = await federation.OpenFunctionsAsync($"code={Folder["code"]}");
        var call = job.CallAsync(Length("~ I(age[1])"), default);
        Assert.Matches(@"(?s)^HIGH.*length\(model, beta\).*checks none. A text among them could be code", await RequestAsync(federation));

        await federation.ApproveAllAsync();
        var ended = await Assert.ThrowsAsync<CliException>(() => call);
        Assert.Contains("declare other arguments", ended.Message, StringComparison.Ordinal);
    }

    private static CallRequest Length(string model) => Summed("length") with { Arguments = new() { ["model"] = new TextValue(model) } };

    private static async Task<string> RequestAsync(HostedFederation federation)
    {
        // The job's section alone, because new code makes the whole request high risk whatever the declarations.
        var whole = (await federation.PendingAsync(3))[0];
        var job = whole.Request.Sections.Single(section => section.Ask.Job is not null);
        var text = (whole with { Request = new DemoFl.Consent.Request([job]) }).Text;
        return string.Join('\n', text.Summary.Select(line => line.Text).Concat(text.Details.SelectMany(section => section.Lines)));
    }

    private async Task<HostedFederation> StartWithCodeAsync()
    {
        Write("code/sites.py", Sites);
        var federation = await StartAsync(Folder);
        federation.StartAll(WithCode(Settings));
        return federation;
    }
}
