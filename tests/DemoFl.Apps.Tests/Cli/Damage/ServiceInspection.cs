using System.Security.Cryptography;
using System.Text.RegularExpressions;
using DemoFl.Coordinator.Reports;
using DemoFl.Identity;
using Microsoft.Extensions.Logging;

namespace DemoFl.Cli.Tests.Damage;

/// <summary>Runs every command that reads a service's folder, and keeps each answer. An unhandled exception fails the test.</summary>
/// <param name="hub">The service's folder.</param>
/// <param name="desk">A folder for backups and downloads.</param>
internal sealed class ServiceInspection(string hub, string desk)
{
    public const string Backup = "backup";

    /// <summary>The jobs up to this number are finished.</summary>
    public const int LastFinished = 3;

    /// <summary>The answers by question. They leave out times, and the state of jobs that are still queued.</summary>
    public Dictionary<string, string> Answers { get; } = [];

    /// <summary>All output, and the server's log.</summary>
    public List<string> Said { get; } = [];

    /// <summary>Starts a job service with the key and token of its folder. Its log stays apart from the console.</summary>
    public static Task<HostedFederation> StartServiceAsync(string hub, LogBook? log = null)
    {
        Directory.CreateDirectory(hub);
        var settings = new HostedSettings
        {
            Key = IdentityKey.LoadOrCreate(Path.Combine(hub, "server.key")),
            TokenFile = Path.Combine(hub, "admin.token"),
            Log = log,
            Server = server => server with { Folder = hub, HttpPort = 0 },
        };
        return HostedFederation.StartServiceAsync(settings);
    }

    /// <param name="job">The job to ask about.</param>
    /// <param name="events">The number of its events before any damage.</param>
    /// <param name="lastAuditLine">The hash that an operator has kept.</param>
    public async Task RunAsync(int job, int events, string lastAuditLine)
    {
        Answers["audit"] = await RunAsync(["audit", "verify", hub, "--holds", lastAuditLine]);
        string backup = Path.Combine(desk, "backup.tar");
        Answers[Backup] = await RunAsync(["backup", "create", hub, backup]);
        if (File.Exists(backup))
        {
            Answers["verify"] = await RunAsync(["backup", "verify", backup]);
        }

        var serverLog = new LogBook(LogLevel.Warning);
        HostedFederation service;
        try
        {
            service = await StartServiceAsync(hub, serverLog);
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            Said.Add(Answers["start"] = e.Message);
            return;
        }

        await using var running = service;
        Answers["tokens"] = await RunAsync(["token", "list", .. service.Connection]);
        string[] listed = (await RunAsync(["job", "list", "--json", .. service.Connection])).Split('\n');
        Answers["list"] = string.Join('\n', listed.Take(LastFinished));
        await (job <= LastFinished ? InspectFinishedAsync(service, job) : InspectWaitingAsync(service, job, events));
        Assert.False(service.Service.Completion.IsCompleted, $"{service.Service.Completion.Exception}");
        Assert.Empty(serverLog.Errors);
        Said.AddRange(serverLog.Lines.All.Select(line => line.Text));
    }

    private async Task InspectFinishedAsync(HostedFederation service, int job)
    {
        foreach (string line in (string[])[$"job show {job}", $"job show {job} --json", $"job logs {job}"])
        {
            Answers[line] = await RunAsync([.. line.Split(' '), .. service.Connection]);
        }

        string[] files = await DownloadAsync(service, job);
        string[] routes = [$"jobs/{job}", $"jobs/{job}/files/report.json", .. job == 2 ? ["jobs/2/trees/0"] : Array.Empty<string>()];
        foreach (string route in routes)
        {
            Said.Add(Answers[route] = await service.PageAsync(route));
        }

        Array.ForEach(files, Remember);
    }

    /// <summary>Stops the job, so that its files become results.</summary>
    private async Task InspectWaitingAsync(HostedFederation service, int job, int events)
    {
        await RunAsync(["job", "stop", $"{job}", .. service.Connection]);
        string[] log = (await RunAsync(["job", "logs", $"{job}", "--json", .. service.Connection])).Split('\n');
        var complaints = log.Skip(events).Where(line => Regex.IsMatch(line, @"(events\.jsonl|job\.json) is damaged"));
        Answers[$"job logs {job}"] = string.Join('\n', log.Take(events).Concat(complaints));
        string shown = await RunAsync(["job", "show", $"{job}", "--json", .. service.Connection]);
        Answers[$"settings {job}"] = shown.StartsWith('{') ? $"{JsonNode.Parse(shown)!["settings"]}" : shown;
        foreach (string file in await DownloadAsync(service, job))
        {
            if (Path.GetFileName(file) == RunReport.FileName)
            {
                foreach (var round in JsonNode.Parse(await File.ReadAllTextAsync(file))!["rounds"]!.AsArray())
                {
                    Answers[$"round {round!["round"]} of {job}"] = round.ToJsonString();
                }
            }
            else if (Path.GetFileName(file) != "events.jsonl")
            {
                Remember(file);
            }
        }
    }

    private async Task<string[]> DownloadAsync(HostedFederation service, int job)
    {
        string folder = Path.Combine(desk, $"job-{job}");
        await RunAsync(["job", "download", $"{job}", "--out", folder, .. service.Connection]);
        return Directory.Exists(folder) ? Directory.GetFiles(folder, "*", SearchOption.AllDirectories) : [];
    }

    private void Remember(string file) => Answers[$"download {file}"] = Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file)));

    private async Task<string> RunAsync(string[] args)
    {
        var (_, output, error) = await ConsoleRun.InvokeAsync(args).WaitAsync(Started.Patience);
        Said.Add(output + error);
        return output + error;
    }
}
