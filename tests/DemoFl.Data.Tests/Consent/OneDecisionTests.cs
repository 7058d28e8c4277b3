using DemoFl.Cli.Commands;
using DemoFl.Cli.Tests;
using DemoFl.JobCode.Tests;
using static DemoFl.JobCode.Tests.FunctionSites;

namespace DemoFl.Consent.Tests;

/// <summary>A job outside a project costs each owner one decision.</summary>
[Slow]
public sealed class OneDecisionTests : CodeFolderTests
{
    private const string Sites = """
        import demofl

        @demofl.summed
        def total(table):
            return table["age"].sum()

        """;

    /// <summary>Three sites have three visits of each age from 21 to 60.</summary>
    private const double TotalAge = 3 * 3 * 1620;

    [SandboxFact]
    public async Task Method_WithNewCodeAPersonColumnAndAFilter_CostsEachOwnerOneDecision()
    {
        Write("code/sites.py", Sites);
        await using var federation = await StartAsync(Folder);
        var visits = Enumerable.Range(3, 180).Select(row => $"c{row / 3},{row / 3}");
        Array.ForEach(Names, name => File.WriteAllLines(Folder[$"{name}.csv"], ["client_id,age", .. visits]));
        Write("schema.json", """{"fields": [{"name": "age", "type": "number"}]}""");
        federation.StartAll(WithCode(Settings));

        var job = await federation.OpenFunctionsAsync($"code={Folder["code"]}", "where=age > 20");
        var call = job.CallAsync(Summed("total"), default);
        foreach (var request in await federation.PendingAsync(Names.Length))
        {
            Assert.Equal([AskKind.Job, AskKind.Code, AskKind.Person], request.Request.Sections.Select(section => section.Ask.Kind));
            await ApproveCommand.Create().RunAsync($"{request.Number}", "--show", "--state", federation.State);
            await ApproveCommand.Create().RunAsync($"{request.Number}", "--state", federation.State);
        }

        Assert.Equal(TotalAge, NumberIn((await call).Value));
        Assert.Equal(Names.Length, federation.Requests.Length);
        Assert.DoesNotContain(federation.Requests, request => request.IsPending);
    }
}
