using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using DemoFl.Cli.Commands.Stats;
using DemoFl.Coordinator.Storage;
using DemoFl.Diagnostics;
using DemoFl.Jobs;
using DemoFl.Rounds.Reporting;

namespace DemoFl.Cli.Tests.Output;

public sealed partial class ResultFilesTests
{
    private const string Figure =
        "<svg class=\"figure\" viewBox=\"0 0 800 400\" font-size=\"13\"><text fill=\"currentColor\">a &lt; b\u0001</text></svg>";

    private static readonly ResultTable Exact = new(
        "ratios",
        "Ratios",
        ["term", "low", "high"],
        [
            ["-dose", double.NegativeInfinity, double.PositiveInfinity],
            ["age", double.NaN, 0.123456789],
        ]
    );

    private static readonly TaskResult Result = new("Model", [Exact])
    {
        Shown =
        [
            new(
                "summary",
                "Terms",
                ["term", "kind", "ratio"],
                [
                    ["stage", "", ""],
                    ["  I", "early", "reference"],
                    ["  II", "late", -12.5],
                    ["age", null, "<0.001"],
                ]
            ),
        ],
        Diagnostics = [StudyCodes.ValuesUndefined.Of("<b>5%</b> are missing.")],
        Notes = ["Three sites."],
        Figure = Figure,
    };

    [Fact]
    public void FilesOf_AStudy_HaveNamesThatRelease3Accepts()
    {
        var files = FilesOf(Result);

        Assert.Equal(
            ["result-ratios.csv", "result-summary.tex", "result-figure.svg", "result.txt", "result.html", "result.json"],
            files.Keys
        );
        Assert.All(files.Keys, name => Assert.True(JobFolder.IsValidName(name)));
    }

    [Fact]
    public void FilesOf_InfiniteNumbers_AreInfExceptInJson()
    {
        var files = FilesOf(new TaskResult("Model", [Exact]));
        var json = JsonNode.Parse(files["result.json"])!;

        Assert.Equal("term,low,high\n'-dose,-Inf,Inf\nage,,0.123456789\n", files["result-ratios.csv"]);
        Assert.Contains("-dose  -Inf     Inf", files["result.txt"], StringComparison.Ordinal);
        Assert.Contains("<td>-Inf</td><td>Inf</td>", files["result.html"], StringComparison.Ordinal);
        Assert.Equal("""[["-dose",null,null],["age",null,0.123456789]]""", json["tables"]![0]!["rows"]!.ToJsonString());
        Assert.Equal("""[["-dose","-Inf","Inf"],["age",null,"0.1235"]]""", json["shown"]![0]!["rows"]!.ToJsonString());
    }

    [Fact]
    public void Latex_OfAShownTable_IsIndentedAndAligned() =>
        Assert.Equal(
            """
            % Needs \usepackage{booktabs}.
            \begin{table}[htbp]
            \centering\small
            \caption{Terms (Model)}
            \smallskip\setlength{\tabcolsep}{4pt}
            \makebox[\linewidth]{\begin{tabular}{llr}
            \toprule
            term & kind & ratio \\
            \midrule
            stage &  &  \\
            \quad I & early & reference \\
            \quad II & late & $-$12.5\phantom{00} \\
            age & \textendash{} & \textless{}0.001 \\
            \bottomrule
            \end{tabular}}
            \par\smallskip\footnotesize\raggedright
            \textbf{Warning:} \textless{}b\textgreater{}5\%\textless{}/b\textgreater{} are missing. {[}values-undefined]\par
            Three sites.\par
            \end{table}

            """,
            FilesOf(Result)["result-summary.tex"]
        );

    [Theory]
    [InlineData(@"\input{x}", @"\textbackslash{}input\{x\}")]
    [InlineData("#$%&_", @"\#\$\%\&\_")]
    [InlineData("~^^5c|", @"\textasciitilde{}\textasciicircum{}\textasciicircum{}5c\textbar{}")]
    [InlineData("[0, 5]", "{[}0, 5]")]
    [InlineData(" *a*", " {*}a*")]
    [InlineData("a--b\n\n!`\"", @"a-{}-b  !\textasciigrave{}\texttt{\char34}")]
    [InlineData("TNF-α ≥ 5 ω", @"TNF-$\alpha$ $\geq$ 5 $\omega$")]
    public void Latex_OfAUsersText_PrintsItAsWritten(string text, string escaped)
    {
        var table = new ResultTable("t", text, [text], [new object?[] { text }]);
        var result = new TaskResult("Title", [table]) { Diagnostics = [GeneralCodes.OfText(text)], Notes = [text] };

        string latex = ResultLatex.Of(result, table);

        Assert.Equal(5, Regex.Count(latex, Regex.Escape(escaped)));
    }

    [Fact]
    public void Latex_OfMoreRowsThanAPageHolds_BreaksAcrossPages()
    {
        var table = Exact with { Rows = [.. Enumerable.Repeat(Exact.Rows[0], 60)] };

        Assert.Contains(@"\begin{longtable}{lrr}", ResultLatex.Of(Result, table), StringComparison.Ordinal);
    }

    [Fact]
    public void Figure_AsAFile_StandsAlone()
    {
        XNamespace svg = "http://www.w3.org/2000/svg";

        var root = XElement.Parse(FilesOf(Result)["result-figure.svg"]);

        Assert.Equal((svg + "svg", 820, 420), (root.Name, (int)root.Attribute("width")!, (int)root.Attribute("height")!));
        Assert.EndsWith("sans-serif", (string?)root.Attribute("font-family"), StringComparison.Ordinal);
        Assert.Equal(["white", "black"], root.Elements().Select(element => (string?)element.Attribute("fill")));
        Assert.Equal("a < b\uFFFD", root.Element(svg + "text")!.Value);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Diagnostics_InAnyLayout_AppearOnceWithTheirCodes(bool hasParts)
    {
        var custom = Result with { Text = output => output.WriteLine("Custom"), Page = PageHead.Around("Custom", "<h1>Custom</h1>") };
        (string, TaskResult)[] parts = [("first", custom)];
        var plan = new TaskResult("Plan", [])
        {
            Parts = parts,
            Diagnostics = [.. TaskResult.DiagnosticsOf(parts)],
            Text = output => output.Write(custom.ToText()),
        };

        var result = (hasParts ? plan : custom).With([StudyCodes.SitesWithoutRows.Of("Two\nlines.")], "A note.");

        Assert.Equal(
            "Warning: Two\uFFFDlines. [sites-without-rows]\nWarning: <b>5%</b> are missing. [values-undefined]\nCustom\nA note.\n",
            result.ToText().ReplaceLineEndings("\n")
        );
        Assert.Equal(result.Diagnostics.ToArray(), DiagnosticJson.ListIn(result.ToJson("study")));
        Assert.All(result.Diagnostics, diagnostic => Assert.Equal(2, result.ToPage().Split($"<code>[{diagnostic.Code}]").Length));
    }

    [Fact]
    public void Page_OfAStudy_HoldsItsFilesAndMarksWarningsAndCategories()
    {
        var files = FilesOf(Result);
        string page = files["result.html"];

        Assert.Equal([files["result-figure.svg"], files["result-summary.tex"]], DownloadsOf(page));
        Assert.Contains("<p class=\"warning\"><strong>Warning:</strong> &lt;b&gt;5%", page, StringComparison.Ordinal);
        Assert.Contains(
            "<td class=\"text indented\">II</td><td class=\"text\">late</td><td data-padding=\"00\">-12.5</td>",
            page,
            StringComparison.Ordinal
        );
        Assert.Equal([files["result-summary.tex"]], DownloadsOf((Result with { Page = PageHead.Around("Own", "") }).ToPage()));
    }

    [Theory]
    [InlineData("<td>61.2</td>", "</text>", true)]
    [InlineData("", "</text>", false)]
    [InlineData("<td>61.2</td>", "", false)]
    public async Task Report_OfARelease3Page_AddsDownloadsUnlessItWasEdited(string cell, string textEnd, bool isIntact)
    {
        using var folder = new TemporaryFolder();
        string body =
            $"<h1>A &amp; B</h1><p>Warning: Few rows.</p><svg class=\"figure\" viewBox=\"0 0 800 400\"><text>x{textEnd}\n</svg>"
            + "<h2>Means</h2><div class=\"scroll\"><table>\n<tr><th>name</th><th>mean</th></tr>\n"
            + $"<tr><td>  &lt;60</td>{cell}</tr>\n</table></div>\n<p>Three sites.</p>";
        string[] pages = [folder.Write("old.html", PageHead.Around("A & B", body)), folder.Write("new.html", Result.ToPage())];

        await StatsReport.Create().RunAsync([.. pages, "--out", folder["report.html"]]);

        string report = await File.ReadAllTextAsync(folder["report.html"]);
        string[] downloads = DownloadsOf(report);
        Assert.Equal(DownloadsOf(Result.ToPage()), downloads[(isIntact ? 2 : 0)..]);
        Assert.Equal(!isIntact, report.Contains(body, StringComparison.Ordinal));
        const string Latex = @"(?s)Means \(A \\& B\).*\\quad \\textless\{\}60 & 61\.2.*Few rows.*Three sites";
        Assert.Equal(isIntact, Regex.IsMatch(downloads[1], Latex));
    }

    private static Dictionary<string, string> FilesOf(TaskResult result) => RunResults.FilesOf("cox", result).ToDictionary();

    private static string[] DownloadsOf(string page) =>
        [.. Download().Matches(page).Select(link => Encoding.UTF8.GetString(Convert.FromBase64String(link.Groups[1].Value)))];

    [GeneratedRegex("<a download=\"[^\"]+\" href=\"data:[^;]+;base64,([^\"]+)\"")]
    private static partial Regex Download();
}
