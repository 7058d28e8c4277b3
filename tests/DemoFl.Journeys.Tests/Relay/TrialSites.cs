using DemoFl.Cli.Tests;
using DemoFl.Diagnostics;

namespace DemoFl.Relay.Tests.Browser;

/// <summary>
/// The study tutorial's service and sites, as commands. North starts from a configuration file and has the owner's page, and the other
/// sites answer plans unasked.
/// </summary>
internal sealed class TrialSites : IDisposable
{
    /// <summary>Replaces the name of the column sex.</summary>
    public const string Column = "<i>sex</i>";

    private readonly List<RunningProgram> _commands = [];
    private string _server = "";

    public TemporaryFolder Folder { get; } = new();

    public Uri Console { get; private set; } = null!;

    public Uri Page { get; private set; } = null!;

    /// <summary>The sign-in key of north's steward maria.</summary>
    public string Key { get; private set; } = "";

    /// <summary>The options with which a command reaches the service.</summary>
    public string Connection => $"--server {_server} --token-file token";

    /// <param name="pageOrigin">The origin of a proxy in front of north's page.</param>
    /// <param name="forProjects">Whether the other sites keep a disclosure log, each with its name as its state folder.</param>
    public async Task StartAsync(Uri pageOrigin, bool forProjects = false)
    {
        var server = Start("server --service --port 0 --http-port 0 --admin-token-file token");
        await RunAsync("data example trial");
        foreach (string table in Directory.GetFiles(Folder["trial"], "*.csv"))
        {
            Folder.Write(Path.GetFileName(table), (await File.ReadAllTextAsync(table)).Replace("sex", Column, StringComparison.Ordinal));
        }

        await RunAsync("data describe north.csv --target died --out schema.json");
        await RunAsync("data check north.csv --schema schema.json");
        var listening = await EventAsync(server, "listening");
        _server = $"{listening["address"]}";
        Console = new Uri($"{listening["pages"]}");
        Folder.Write("policy.yaml", "level: strict\nmax-rounds-a-day: 777");
        Folder.Write(
            "node.yaml",
            $"server: {_server}\nname: north\ndata: north.csv\nstate: state\npolicy: policy.yaml\nstay: true\nrequire-approval: true\npage: 0"
        );
        var north = Start($"node --config node.yaml --page-origin {pageOrigin}");
        foreach (string site in new[] { "east", "south" })
        {
            string options = forProjects ? $"--state {site}" : "--no-book --allow study";
            Start($"node --server {_server} --name {site} --data {site}.csv --stay --train-unasked {options}");
        }

        Key = $"{JsonNode.Parse(await RunAsync("node steward maria --config node.yaml"))!["key"]}";
        Page = new Uri($"{(await EventAsync(north, "page"))["address"]}");
    }

    public Task SubmitAsync(string name, string job)
    {
        Folder.Write("job.yaml", $"schema: schema.json\nelection-window: 50ms\nheartbeat: 10s\n{job}");
        return RunAsync($"job submit job.yaml --name {name} {Connection}");
    }

    /// <summary>Writes a program that starts Python with this checkout's package, and returns its path.</summary>
    public string WritePython()
    {
        string package = Path.Combine(Repository.Root, "src", "python");
        string python = Folder.Write("python", $"#!/bin/sh\nPYTHONPATH='{package}' exec /usr/bin/python3 -B \"$@\"\n");
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(python, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        return python;
    }

    public Task StopAsync(int job) => RunAsync($"job stop {job} {Connection}");

    public Task<string> RunAsync(string line) => Start(line).EndAsync().SucceededAsync();

    public void Dispose()
    {
        _commands.Reverse();
        _commands.ForEach(command => command.Dispose());
        Folder.Dispose();
    }

    public static async Task<JsonNode> EventAsync(RunningProgram command, string kind) =>
        JsonNode.Parse(await command.LineAsync(line => line.Contains($"\"event\":\"{kind}\"", StringComparison.Ordinal)))!;

    public RunningProgram Start(string line)
    {
        var callers = CommandContext.Current;
        CommandSetting.WorkIn(Folder.Path);
        var command = Demofl.Start(line, "--json");
        CommandContext.Current = callers;
        _commands.Add(command);
        return command;
    }
}
