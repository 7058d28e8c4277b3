using DemoFl.Sites;

namespace DemoFl.Cli.Tests.Reference;

/// <summary>The generated reference pages match the code.</summary>
public sealed class ReferenceTests
{
    private const string PolicyIntroduction = """
        # Policy keys

        A [policy](../operate/data-owners.md#write-a-policy) limits the jobs that your node takes part in. Check a file with
        `demofl node policy check`. These limits hold even if you omit their keys, or have no policy:

        | Omitted key | The node accepts |
        |---|---|
        | `subjects` | only training, the tasks of `--allow`, and plans that you approve |
        | `level` | no job at `audited` |
        | `max-epsilon`, `max-delta` | jobs without noise, and jobs with noise up to a total epsilon of 10, at a delta of 0.00001 |
        | `layouts` | `plain` only with `--allow-plain` |
        | `min-k`, `min-leaders` | at least three parties and two leaders, unless `two-sites`, `--min-k` or `--min-leaders` lowers that |

        The other keys set a limit only if you write them. The stricter of a key and a node's option wins, except that listing a task or
        `plain` consents to it, and `two-sites` lowers both.

        ## All keys

        """;

    [Fact]
    public void Page_Cli_IsUpToDate() => GeneratedPage.Verify("reference/cli.md", CliPage.Write());

    [Fact]
    public void Page_Diagnostics_IsUpToDate() => GeneratedPage.Verify("reference/diagnostics.md", DiagnosticsPage.Write());

    [Fact]
    public void PythonCodes_IsUpToDate() => GeneratedPage.Verify("../src/python/demofl/_codes.py", DiagnosticsPage.WritePython());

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
    public void Page_WhoLearnsWhat_IsUpToDate() => GeneratedPage.Verify("reference/who-learns-what.md", DisclosurePage.Write());

    [PythonFact]
    public async Task Page_PythonApi_IsUpToDate()
    {
        string page = await Interpreter.RunAsync(Interpreter.Script("api_reference.py"), Interpreter.Package).SucceededAsync();
        GeneratedPage.Verify("reference/python-api.md", $"{page.TrimEnd()}\n{GeneratedPage.Footer}");
    }
}
