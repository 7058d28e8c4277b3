using DemoFl.Hosting.Policies;

namespace DemoFl.Cli.Tests.Reference;

/// <summary>The generated reference pages match the code.</summary>
public sealed class ReferenceTests
{
    private const string PolicyIntroduction = """
        # Policy keys

        A [policy](../operate/data-owners.md#write-a-policy) restricts what a node takes part in. An omitted key restricts nothing, unless
        a default is given here. The node's `--min-leaders` and `--min-k` also apply, and the stricter value wins.
        Check a file with `demofl node policy check`.

        """;

    [Fact]
    public void Page_Cli_IsUpToDate() => GeneratedPage.Verify("reference/cli.md", CliPage.Write());

    [Fact]
    public void Page_CSharpApi_IsUpToDate() => GeneratedPage.Verify("reference/csharp-api.md", CSharpPage.Write());

    [Fact]
    public void Page_PolicyKeys_IsUpToDate()
    {
        var rows = PolicySettings.All.Select(s => new[] { $"`{s.Key}`", s.IsList ? "value or list" : "value", s.Range, s.Meaning });
        string table = GeneratedPage.Table(["Key", "Form", "Allowed", "Meaning"], rows);
        GeneratedPage.Verify("reference/policy-keys.md", PolicyIntroduction + table + GeneratedPage.Footer);
    }

    [Fact]
    public void Page_WhoLearnsWhat_IsUpToDate() =>
        GeneratedPage.Verify(
            "reference/who-learns-what.md",
            $"""
            # Who learns what

            Every task, [level](../operate/data-owners.md#levels) and layout, by observer. Nodes enforce the same declarations, and
            `demofl node policy explain TASK` prints them. Read this page with the [threat model](../concepts/threat-model.md).

            Sums are over all parties in a round. The server also sees who takes part, who refuses, and how long each takes. Without a
            server, the coordinating institution has that role. Training on tables adds the rows on preparation, imputation and evaluation.

            {DisclosureText.Table()}

            ## Caveats

            {DisclosureText.Caveats()}
            {GeneratedPage.Footer}
            """
        );

    [PythonFact]
    public async Task Page_PythonApi_IsUpToDate()
    {
        string page = await Interpreter.RunAsync(Interpreter.Script("api_reference.py"), Interpreter.Package).SucceededAsync();
        GeneratedPage.Verify("reference/python-api.md", $"{page.TrimEnd()}\n{GeneratedPage.Footer}");
    }
}
