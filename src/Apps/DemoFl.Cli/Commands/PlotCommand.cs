using System.CommandLine;
using System.Text;
using System.Text.Json.Nodes;
using DemoFl.Cli.Configuration;
using DemoFl.Cli.Output.Curves;
using DemoFl.Coordinator.Reports;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl plot</c>: draws a run's learning curves as SVG.</summary>
internal sealed class PlotCommand
{
    private readonly Argument<string> _folder = new PathArgument<string>("DIR")
    {
        Description = "Run folder, job folder (SERVER/jobs/0001) or report file.",
    };
    private readonly Option<string?> _out = new PathOption<string?>("--out")
    {
        Description = "SVG file to write; replaced if it exists. Default: standard output.",
        HelpName = "FILE",
    };
    private readonly Option<bool> _json = Facts.JsonOption();

    public static Command Create() => new PlotCommand().Build();

    private Command Build()
    {
        var command = new Command(
            "plot",
            """
            Plot a run's accuracy, loss and round durations as SVG.

            Examples:
              demofl plot runs/today --out today.svg
              demofl plot runs/server/jobs/0003 --out job-3.svg
            """
        )
        {
            _folder,
            _out,
            _json,
        };
        command.SetRefusingAction(
            (parsed, _) =>
            {
                string picture = ReportDrawing.Of(Read(parsed.GetRequiredValue(_folder)));
                if (parsed.GetValue(_out) is not { } path)
                {
                    Facts.Write(parsed, _json, new JsonObject { ["svg"] = picture }, output => output.Write(picture));
                    return;
                }

                WholeFile.Write(path, stream => stream.Write(Encoding.UTF8.GetBytes(picture)));
                Facts.Write(parsed, _json, new JsonObject { ["file"] = path }, output => output.WriteLine(path));
            }
        );
        return command;
    }

    /// <exception cref="CliException">There is no report with rounds; the message says where to look.</exception>
    private static RunReport Read(string place)
    {
        if (!Path.Exists(place))
        {
            throw new CliException($"There is no run in {place}. Name a folder that `demofl run` or `demofl server` has written.");
        }

        string path = Directory.Exists(place) ? Path.Combine(place, RunReport.FileName) : place;
        if (RunReport.Read(path) is not { } report)
        {
            if (LatestJobIn(place) is { } job)
            {
                throw new CliException($"{place} is the folder of a server that takes jobs. Name one of theirs, such as {job}.");
            }

            throw new CliException(
                $"{place} has no {RunReport.FileName}, which a run writes after its first round. Choose a run with a completed round."
            );
        }

        return report.Rounds.Count > 0
            ? report
            : throw new CliException($"{path} has no rounds to draw: the run has committed none, or had no server.");
    }

    /// <summary>The folder of a server's latest job, preferring those with a report; null if there is none.</summary>
    private static string? LatestJobIn(string place)
    {
        string jobs = Path.Combine(place, "jobs");
        if (!Directory.Exists(jobs))
        {
            return null;
        }

        return Directory.EnumerateDirectories(jobs).MaxBy(job => (HasReport(job), job));

        static bool HasReport(string job) => File.Exists(Path.Combine(job, RunReport.FileName));
    }
}
