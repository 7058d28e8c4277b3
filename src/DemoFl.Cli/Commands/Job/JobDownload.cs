using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Coordinator.Reports;
using DemoFl.Trees;

namespace DemoFl.Cli.Commands.Job;

/// <summary><c>demofl job download</c>.</summary>
internal static class JobDownload
{
    private static readonly Argument<uint> Number = JobCommand.Number();
    private static readonly Option<DirectoryInfo?> Out = new("--out") { Description = "New or empty folder. Default: job-NUMBER." };
    private static readonly Option<bool> Json = Facts.JsonOption();
    private static readonly OperatorOptions Server = new();

    public static Command Create()
    {
        var command = new Command("download", "Download a finished job's models, report and tables, from any server of a cluster.")
        {
            Number,
            Out,
            Json,
        };
        Server.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        uint number = parsed.GetValue(Number);
        string folder = parsed.GetValue(Out)?.ToString() ?? $"job-{number}";
        var progress = parsed.GetValue(Json) ? TextWriter.Null : parsed.InvocationConfiguration.Output;
        var files = await Server
            .Connect(parsed, cancellation)
            .DownloadAsync(number, folder, file => progress.WriteLine($"  {file.Name} ({Bytes.Show((long)file.Size)})"));
        var model = files.Find(file => file.Name is JobClient.Model or TreesFile.Json);
        var facts = new JsonObject
        {
            ["number"] = number,
            ["folder"] = Path.GetFullPath(folder),
            ["model"] = model is null ? null : Path.GetFullPath(Path.Combine(folder, model.Name)),
            ["files"] = new JsonArray([
                .. files.Select(f => new JsonObject
                {
                    ["name"] = f.Name,
                    ["sha256"] = f.Sha256,
                    ["bytes"] = f.Size,
                }),
            ]),
        };
        TablePredictions.Warn(parsed, parsed.GetValue(Json) ? [] : WarningsIn(folder));
        Facts.Write(parsed, Json, facts, output => output.WriteLine($"Job {number} is downloaded to {folder}."));
        return ExitCode.Success;
    }

    private static IEnumerable<string> WarningsIn(string folder)
    {
        try
        {
            return RunReport.Read(Path.Combine(folder, RunReport.FileName))?.Warnings ?? [];
        }
        catch (InvalidDataException)
        {
            return [$"The job's {RunReport.FileName} is damaged, so its warnings are unknown. See `demofl job logs`."];
        }
    }
}
