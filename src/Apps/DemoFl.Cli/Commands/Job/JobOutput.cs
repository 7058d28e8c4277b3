using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Cli.Output;
using DemoFl.Coordinator.Events;
using DemoFl.Jobs;
using DemoFl.V1;

namespace DemoFl.Cli.Commands.Job;

/// <summary>Prints a service's job, its events and its result, as text or JSON.</summary>
internal sealed class JobOutput(ParseResult parsed, JobClient client, bool json)
{
    private TextWriter Output => parsed.InvocationConfiguration.Output;

    private TextWriter Error => parsed.InvocationConfiguration.Error;

    public static int ExitCodeOf(JobEntry finished) => finished.State == JobState.Succeeded ? ExitCode.Success : ExitCode.Failed;

    /// <summary>Confirms a submission, or waits for its end. Returns the exit code.</summary>
    public async Task<int> SubmittedAsync(JobEntry job, bool wait)
    {
        if (wait)
        {
            return ExitCodeOf(await WaitAsync(job));
        }

        await Output.WriteLineAsync(
            json ? JobText.JsonOf(job) : $"Job {job.Number} is {VerbOf(job)}. Follow it with `demofl job logs {job.Number}`."
        );
        return ExitCode.Success;
    }

    /// <summary>Waits for a job's end. For a query or JSON, standard output has the result alone.</summary>
    public async Task<JobEntry> WaitAsync(JobEntry job)
    {
        await Error.WriteLineAsync($"Job {job.Number} is {VerbOf(job)}. Waiting for it; Ctrl-C does not stop the job.");
        if (!json && job.HasModel)
        {
            return await LogAsync(job.Number, endsAtRefusal: true);
        }

        job = await client.FollowAsync(job.Number, endsAtRefusal: true, (happened, _) =>
        {
            EventDiagnostics.WithdrawOutdated(happened);
            DiagnosticSink.Report(RunLine.DiagnosticOf(happened));
            if (happened is RunLine.Waiting)
            {
                Error.WriteLine($"  {TextTable.Printable(EventWords.Of(happened))}");
            }
        });
        await (json ? WriteJsonAsync(job, listsDiagnostics: true) : WriteResultAsync(job));
        if (job.State != JobState.Succeeded)
        {
            await Error.WriteLineAsync($"Job {job.Number} {JobText.StateOf(job)}: {TextTable.Printable(job.Reason).TrimEnd('.')}.");
        }

        return job;
    }

    /// <summary>Prints every event until the job ends.</summary>
    public async Task<JobEntry> LogAsync(uint number, bool withText = false, bool endsAtRefusal = false)
    {
        var display = new LineDisplay(Output, json, withText);
        string? checkpoint = null;
        var job = await client.FollowAsync(number, endsAtRefusal, (happened, line) =>
        {
            checkpoint = (happened as RunLine.Finished)?.Checkpoint;
            if (happened is RunLine.RoundCommitted committed)
            {
                display.Round(committed.Row, line);
            }
            else
            {
                string text = EventDiagnostics.Admit(happened) && !EventWords.IsRetoldByQueue(happened) ? EventWords.Of(happened) : "";
                display.Event(happened, TextTable.Printable(text), line);
            }
        });
        if (!json)
        {
            await WriteResultAsync(job);
            string results = job.Results.Count > 0 ? $" Results: `demofl job download {number}`." : $" Model: {checkpoint}";
            string where = checkpoint is null ? "" : results;
            await Output.WriteLineAsync(TextTable.Printable($"  {job.Reason.TrimEnd('.')}.{where}"));
        }

        return job;
    }

    /// <summary>Prints the job's record, and a query's result.</summary>
    public async Task ShowAsync(JobEntry job)
    {
        if (!json)
        {
            await Output.WriteLineAsync(JobText.Of(job));
            await WriteResultAsync(job, before: Environment.NewLine);
            return;
        }

        await WriteJsonAsync(job);
    }

    private static string VerbOf(JobEntry queued) => queued.ResumedUnixMs > 0 ? "resumed" : "submitted";

    private async Task WriteJsonAsync(JobEntry job, bool listsDiagnostics = false)
    {
        var fields = new JsonObject { ["result"] = await ReadResultAsync(job) };
        if (listsDiagnostics)
        {
            DiagnosticJson.AddTo(fields, DiagnosticSink.Current?.OfJob ?? []);
        }

        // The record keeps the released spacing of its JSON, which scripts may match.
        string more = string.Concat(fields.Select(field => $", \"{field.Key}\": {field.Value?.ToJsonString() ?? "null"}"));
        await Output.WriteLineAsync($"{JobText.JsonOf(job)[..^1].TrimEnd()}{more} }}");
    }

    /// <summary>A query's result, whose diagnostics the sink then has; null for another job.</summary>
    private async Task<JsonNode?> ReadResultAsync(JobEntry job)
    {
        var result = await client.ReadAsync(job, RunResults.Json) is { } text ? JsonNode.Parse(text) : null;
        foreach (var diagnostic in DiagnosticJson.ListIn(result))
        {
            DiagnosticSink.Admit(diagnostic);
        }

        return result;
    }

    private async Task WriteResultAsync(JobEntry job, string before = "")
    {
        if (await client.ReadAsync(job, RunResults.Text) is { } stored)
        {
            string text = ResultText.Of(stored, DiagnosticJson.ListIn(await ReadResultAsync(job)));
            var lines = text.ReplaceLineEndings("\n").Split('\n').Select(TextTable.Printable);
            await Output.WriteAsync(before + string.Join(Environment.NewLine, lines));
        }
    }
}
