using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Hosting.Runs;
using DemoFl.Jobs;
using DemoFl.Lab.Demos;
using DemoFl.Learning;
using Microsoft.Extensions.Logging;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl demo</c>: the same job twice over real processes, secure and plain, side by side.</summary>
internal sealed class DemoCommand
{
    private readonly Option<DirectoryInfo?> _folder = new("--folder") { Description = "Output folder. Default: runs/demo-TIME." };
    private readonly Option<FileInfo?> _json = new("--json") { Description = "Write the results (rounds[] and final) to this JSON file. For the default demo only." };
    private readonly Option<bool> _amongInstitutions = new("--among-institutions") { Description = "Show five institutions training without a server; one is partitioned for a while and one is killed." };
    private readonly Option<int?> _servers = new("--servers") { Description = "Show failover in a cluster of 3 or 5 servers: the coordinator and a leader are killed together." };
    private readonly Option<string[]> _set = SharedOptions.Set();
    private readonly Option<LogLevel> _level = SharedOptions.Log();

    public static Command Create() => new DemoCommand().Build();

    private Command Build()
    {
        var command = new Command("demo", """
            Run a local demo of federated learning with secure aggregation on ten nodes, then the same training without privacy for
            comparison. Needs no data, network or keys.

            Examples:
              demofl demo
              demofl demo --json demo.json --set rounds=20
              demofl demo --among-institutions
              demofl demo --servers 3
            """) { _amongInstitutions, _servers, _folder, _json, _set, _level };
        command.SetAction((parsed, _) => RunAsync(parsed));
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed)
    {
        string folder = parsed.GetValue(_folder)?.FullName
            ?? Path.Combine(CommandContext.Current.Folder, "runs", string.Create(CultureInfo.InvariantCulture, $"demo-{DateTime.Now:yyyyMMdd-HHmmss}"));
        string[] overrides = [.. parsed.GetValue(_set)!];
        using var stop = new StopSignal(watchInput: false);
        if (parsed.GetValue(_json) is not null && parsed.GetValue(_amongInstitutions))
        {
            DiagnosticSink.Report(SetupCodes.DemoJsonUnused.Of("only the default demo writes the --json file."));
        }

        if (parsed.GetValue(_amongInstitutions))
        {
            string[] settings = Continuing(["rounds=14", .. overrides]);
            await using var alliance = new AllianceDemo(folder, settings, parsed.GetValue(_level));
            return await alliance.RunAsync(stop.Token);
        }

        if (parsed.GetValue(_servers) is { } servers)
        {
            await using var cluster = ClusterOf(servers, folder, overrides, parsed);
            return await cluster.RunAsync(stop.Token);
        }

        var clock = Stopwatch.StartNew();

        var job = JobFile.Read(null, overrides);
        var kill = Recovery.IsPossible(job) ? new LeaderKill(afterRounds: job.Rounds + (job.Standardize ? 2 : 0)) : null;
        parsed.GetValue(_json)?.Directory?.Create();
        CommandContext.Current.Output.WriteLine($"{job.Processes} node processes and a server on this machine; {job.Model} on {job.Data} data; {job.Rounds} rounds; {job.Leaders} leaders.");
        CommandContext.Current.Output.WriteLine("Secure: each update is masked before it leaves its node. The server adds masked vectors; the leaders add masks; nobody can do both.");
        if (kill is not null)
        {
            CommandContext.Current.Output.WriteLine($"In one round more than {job.Rounds}, a leader's process is killed while the others train.");
        }

        var secureJob = kill is null ? job : JobFile.Read(null, [.. overrides, $"rounds={job.Rounds + 1}"]);
        var secureOptions = Options(parsed, Path.Combine(folder, "secure"), false) with { Kill = kill };
        var secure = await RunCommand.ExecuteAsync(secureJob, secureOptions, json: false, null, stop.Token);
        if (secure.ExitCode != ExitCode.Success)
        {
            CommandContext.Current.Output.WriteLine(secure.Report.Reason);
            return secure.ExitCode;
        }

        // Without leaders, nothing may be asked of them.
        var plainJob = JobFile.Read(null, [.. overrides, "layout=plain", "mode=demofl", "intersect=coordinator"]);
        CommandContext.Current.Output.WriteLine("Plain: the same training with unmasked updates, as the reference.");
        var plain = await RunCommand.ExecuteAsync(plainJob, Options(parsed, Path.Combine(folder, "plain"), true), json: false, null, stop.Token);
        if (plain.ExitCode != ExitCode.Success)
        {
            CommandContext.Current.Output.WriteLine(plain.Report.Reason);
            return plain.ExitCode;
        }

        var recovery = kill is null ? null : new Recovery(kill, secure);
        secure = UpTo(plain.Rounds.Count, secure);
        double difference = LargestDifference(secure.Report.Checkpoint!, plain.Report.Checkpoint!);
        Summarise(secure, plain, difference, recovery, folder, clock.Elapsed);
        if (parsed.GetValue(_json) is { } file)
        {
            await File.WriteAllTextAsync(file.FullName, ToJson(secure, plain, difference, recovery).ToJsonString(JsonOutput.Indented) + "\n");
        }

        return ExitCode.Success;
    }

    private ClusterDemo ClusterOf(int servers, string folder, string[] overrides, ParseResult parsed)
    {
        if (servers is not (3 or 5))
        {
            throw new CliException($"--servers is {servers}; it must be 3 (tolerates one failure) or 5 (tolerates two).");
        }

        if (parsed.GetValue(_amongInstitutions) || parsed.GetValue(_json) is not null)
        {
            throw new CliException("--servers cannot be combined with --among-institutions or --json. Remove those options.");
        }

        var job = JobFile.Read(null, Continuing(["rounds=20", "processes=5", .. overrides]));
        if (!Recovery.CanLoseProcess(job))
        {
            throw new CliException("This demo kills a node process, and with these settings the run cannot survive that. Raise processes above leaders, or raise parties.");
        }

        if (RunPlace.Problems(Path.Combine(folder, "server-1"), resume: false, job).FirstOrDefault() is { } problem)
        {
            throw new CliException(problem);
        }

        return new ClusterDemo(folder, servers, job, parsed.GetValue(_level));
    }

    /// <summary>A demo kills a party, and shows that training goes on without it.</summary>
    private static string[] Continuing(string[] settings) =>
        PartyLossKey.DefaultsToGroups(JobFile.Read(null, settings)) ? [.. settings, "on-party-lost=continue"] : settings;

    private RunOptions Options(ParseResult parsed, string folder, bool plain) =>
        new(folder, Resume: false, AllowPlain: plain, MinLeaders: 2, MinKMin: 3, HttpPort: null, parsed.GetValue(_level));

    /// <summary>As it was after so many rounds: the one that lost a leader lost a party with it, so that nothing without that can be compared.</summary>
    private static RunResult UpTo(int rounds, RunResult run) => run.Rounds.Count <= rounds ? run : run with
    {
        Report = run.Report with
        {
            Rounds = [.. run.Rounds.Take(rounds)],
            Checkpoint = Path.Combine(Path.GetDirectoryName(run.Report.Checkpoint)!, string.Create(CultureInfo.InvariantCulture, $"round-{run.Rounds[rounds - 1].Round:D6}.safetensors")),
        },
    };

    private static double LargestDifference(string one, string other)
    {
        var (a, b) = (Safetensors.Read(one).Values, Safetensors.Read(other).Values);
        double largest = 0;
        for (int i = 0; i < a.Length; i++)
        {
            largest = Math.Max(largest, Math.Abs((double)a[i] - b[i]));
        }

        return largest;
    }

    private static JsonObject ToJson(RunResult secure, RunResult plain, double difference, Recovery? recovery) => new()
    {
        ["rounds"] = JsonSerializer.SerializeToNode(secure.Rounds),
        ["final"] = new JsonObject
        {
            ["accuracy"] = secure.Last!.Accuracy, ["plainAccuracy"] = plain.Last!.Accuracy, ["maxAbsParameterDifference"] = difference,
            ["uploadRatio"] = secure.BytesPerParty / plain.BytesPerParty, ["electionSeconds"] = secure.Report.ElectionSeconds, ["keySeconds"] = secure.Report.KeySeconds,
            ["totalUploadRatio"] = secure.TotalBytesPerParty / plain.TotalBytesPerParty,
        },
        ["recovery"] = recovery?.ToJson(),
    };

    private static void Summarise(RunResult secure, RunResult plain, double difference, Recovery? recovery, string folder, TimeSpan took)
    {
        string lost = recovery is null ? "" : $"  {recovery}\n\n";
        double sent = secure.TotalBytesPerParty;
        double plainSent = plain.TotalBytesPerParty;
        CommandContext.Current.Output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"""

                                  secure      plain
              rounds           {secure.Rounds.Count,9}  {plain.Rounds.Count,9}
              accuracy         {secure.Last!.Accuracy,9:0.00 %}  {plain.Last!.Accuracy,9:0.00 %}
              sent by a party  {Bytes.Show(sent),9}  {Bytes.Show(plainSent),9}   ratio {sent / plainSent:0.0000}, with the leaders' sums
              seconds a round  {Median(secure),9:0.000}  {Median(plain),9:0.000}   median

              largest difference of a parameter {difference:0.0e+0}; leaders elected in {secure.Report.ElectionSeconds:0.00} s, keys agreed in {secure.Report.KeySeconds:0.00} s; {took.TotalSeconds:0} s in all

            {lost}  model   {secure.Report.Checkpoint}
              report  {Path.Combine(folder, "secure", "report.json")}

            Try next:
              {ProgramName.Current} model info {Path.GetRelativePath(CommandContext.Current.Folder, secure.Report.Checkpoint!)}
              {ProgramName.Current} run --set layout=rotating --set leaders=5
              {ProgramName.Current} data get mnist --out data/mnist
              {ProgramName.Current} run --set data=mnist:data/mnist --set model=cnn --set partition=shards:2 --set parties=100 --set fraction=0.1 --set rounds=20
            """));
    }

    private static double Median(RunResult run) => run.Rounds.Select(r => r.Seconds).Order().ElementAt(run.Rounds.Count / 2);
}
