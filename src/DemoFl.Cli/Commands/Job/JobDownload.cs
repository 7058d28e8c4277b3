using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Coordinator.Reports;
using DemoFl.Jobs;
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
        var diagnostics = DiagnosticsIn(folder);
        DiagnosticSink.Report(diagnostics);
        DiagnosticJson.AddTo(facts, diagnostics);
        Facts.Write(parsed, Json, facts, output => output.WriteLine($"Job {number} is downloaded to {folder}."));
        return ExitCode.Success;
    }

    private static Diagnostic[] DiagnosticsIn(string folder)
    {
        try
        {
            string result = Path.Combine(folder, RunResults.Json);
            var ofResult = File.Exists(result) ? DiagnosticJson.ListIn(JsonNode.Parse(File.ReadAllText(result))) : [];
            var ofReport = RunReport.Read(Path.Combine(folder, RunReport.FileName))?.Diagnostics ?? [];
            return [.. ofReport.Concat(ofResult).WithoutRepeats()];
        }
        catch (Exception e) when (e is InvalidDataException or JsonException)
        {
            string file = e is JsonException ? RunResults.Json : RunReport.FileName;
            return [TrainingCodes.ReportDamaged.Of($"The job's {file} is damaged, so its warnings are unknown. See `demofl job logs`.")];
        }
    }
}
