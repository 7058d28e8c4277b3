using System.CommandLine;
using System.Text;
using System.Text.Json.Nodes;
using DemoFl.Cli.Configuration;
using DemoFl.Jobs;

namespace DemoFl.Cli.Commands.Stats;

/// <summary><c>demofl stats report</c>: joins the results of several questions in one page.</summary>
internal static class StatsReport
{
    public static Command Create()
    {
        var results = new PathArgument<string[]>("RESULT")
        {
            Description = "A file of --page, or a query's run folder or downloaded folder.",
            Arity = ArgumentArity.OneOrMore,
        };
        var target = new PathOption<string>("--out")
        {
            Description = "The HTML file to write.",
            HelpName = "FILE",
            Required = true,
        };
        var title = new Option<string>("--title") { Description = "The report's heading.", DefaultValueFactory = _ => "Study report" };
        var json = Facts.JsonOption();
        var command = new Command(
            "report",
            """
            Join the tables and plots of several results in one self-contained HTML page, in the given order.
            Its links download each figure as SVG and each table as LaTeX.

            Example:
              demofl stats report table1.html curves.html cox.html --out study.html
            """
        )
        {
            results,
            target,
            title,
            json,
        };
        command.SetRefusingAction(
            (parsed, _) =>
            {
                string path = parsed.GetRequiredValue(target);
                string[] parts = Array.ConvertAll(parsed.GetRequiredValue(results), Read);
                WholeFile.Write(path, stream => stream.Write(Encoding.UTF8.GetBytes(PageHead.Join(parsed.GetRequiredValue(title), parts))));
                Facts.Write(parsed, json, new JsonObject { ["path"] = path, ["results"] = parts.Length }, output =>
                    output.WriteLine($"Wrote {path}.")
                );
            }
        );
        return command;
    }

    private static string Read(string result)
    {
        string path = Directory.Exists(result) ? Path.Combine(result, RunResults.Page) : result;
        string page = File.Exists(path) ? File.ReadAllText(path) : "";
        return (StoredResultPage.Read(page) is { } stored ? ResultHtml.Of(stored) : PageHead.BodyOf(page))
            ?? throw new CliException($"{result} is not a query's result. Give a file of --page, or a folder with a {RunResults.Page}.");
    }
}
