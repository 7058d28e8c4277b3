using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Coordinator.Reports;
using DemoFl.Jobs;
using DemoFl.Trees;

namespace DemoFl.Cli.Commands.Job;

/// <summary><c>demofl job download</c>.</summary>
internal sealed class JobDownload
{
    private readonly Argument<uint> _number = JobCommand.Number();
    private readonly Option<DirectoryInfo?> _out = new("--out") { Description = "New or empty folder. Default: job-NUMBER." };
    private readonly Option<bool> _json = Facts.JsonOption();
    private readonly OperatorOptions _server = new();

    public static Command Create() => new JobDownload().Build();

    private Command Build()
    {
        var command = new Command("download", "Download a finished job's models, report and tables, from any server of a cluster.")
        {
            _number,
            _out,
            _json,
        };
        _server.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        uint number = parsed.GetValue(_number);
        string folder = parsed.GetValue(_out)?.ToString() ?? CommandContext.Current.PathOf($"job-{number}");
        var progress = parsed.GetValue(_json) ? TextWriter.Null : parsed.InvocationConfiguration.Output;
        var files = await _server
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
        Facts.Write(parsed, _json, facts, output => output.WriteLine($"Job {number} is downloaded to {folder}."));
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
