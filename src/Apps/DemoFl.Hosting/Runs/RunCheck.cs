using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Sites;

namespace DemoFl.Hosting.Runs;

/// <summary>Everything about a run that can be checked without starting a process: all problems at once, and the plan when job and data allow one.</summary>
internal sealed class RunCheck
{
    private readonly List<string> _problems = [];
    private readonly List<Diagnostic> _warnings = [];
    private Diagnostic[] _shown = [];

    private bool _onlyRefused = true;
    private JobGuarantee? _guarantee;

    private RunCheck()
    {
    }

    /// <summary>What the run consists of; null when its data, model or partition are a problem.</summary>
    public IRunPlan? Plan { get; private set; }

    /// <summary>Everything, and what the run would be.</summary>
    public static RunCheck Of(JobValues job, RunOptions options, string? report)
    {
        var check = new RunCheck();
        check.Plan = options.Parties.Count > 0 ? check.PlanOfParties(job, options) : check.PlanOf(job, options);
        check.CheckWithoutData(job, options, report);
        var leaders = new LocalLeaders(job, options);
        check._guarantee = check._problems.Count == 0 ? leaders.Guarantee() : null;
        check._warnings.AddRange(CareText.Diagnostics(job, leaders.Candidates.Length));
        check.CheckRoom();
        check._shown = [.. check._warnings.Where(DiagnosticSink.Admit)];
        return check;
    }

    /// <summary>What can be checked in no time, before a run makes anything.</summary>
    /// <exception cref="CliException">All that stands in its way.</exception>
    public static void Require(JobValues job, RunOptions options, string? report)
    {
        var check = new RunCheck();
        check.CheckWithoutData(job, options, report);
        check.RequireNoProblems();
        foreach (var party in options.Parties.Where(party => party.Trainer is null))
        {
            // A mistyped path would otherwise leave a run behind, which --resume takes for the newest.
            Datasets.CheckPaths(party.Data);
        }
    }

    /// <summary>Refused where only the nodes' floors stand in the way, else wrong input.</summary>
    /// <exception cref="CliException">All that stands in the run's way.</exception>
    public void RequireNoProblems()
    {
        if (_problems.Count > 0)
        {
            throw new CliException(string.Join(Environment.NewLine, _problems), _onlyRefused ? ExitCode.Refused : ExitCode.Usage);
        }
    }

    public JsonObject ToJson()
    {
        var facts = Plan?.ToJson() ?? [];
        facts["guarantee"] = JsonSerializer.SerializeToNode(_guarantee);
        DiagnosticJson.AddTo(facts, DiagnosticSink.Current?.OfJob ?? _shown);
        facts["problems"] = JsonOutput.ArrayOf(_problems);
        return facts;
    }

    public void Write(TextWriter output)
    {
        Plan?.Write(output);
        if (_guarantee is not null)
        {
            output.WriteLine($"privacy   {_guarantee.Privacy}");
            output.WriteLine($"recovery  {_guarantee.Recovery}");
        }

        foreach (var diagnostic in _shown)
        {
            output.WriteLine(TextTable.Printable(diagnostic.ToString()));
        }

        if (_problems.Count == 0)
        {
            output.WriteLine("The run is ready to start.");
        }
    }

    private void CheckWithoutData(JobValues job, RunOptions options, string? report)
    {
        CheckPolicy(job, options);
        if (options.Simulation is null && (CommonKeys.TooManyNodes(job) ?? new LocalLeaders(job, options).Problem()) is { } unfit)
        {
            AddWrong(unfit);
        }

        foreach (string problem in Simulations.SimulationCheck.Problems(job, options))
        {
            AddWrong(problem);
        }

        string[] data = [.. options.Parties.Select(party => party.Data).DefaultIfEmpty(job.Data)];
        if (job.Task.NeedsTrainers(job) && !data.All(DataSettings.IsTrainer))
        {
            string cause = job.Task.HasModel ? "model is external" : $"task is {job.Task.Name}";
            AddWrong($"{cause}, so every party needs a trainer. Add --trainer FILE.py:NAME, or use 'demofl node --trainer'.");
        }

        if (job.Task.NeedsTables && Array.Find(data, d => DataSettings.IsTrainer(d) || !Datasets.IsTable(d)) is { } other)
        {
            AddWrong($"task is {job.Task.Name}, and data is {other}, which is no table. Set data to the path of a table.");
        }

        foreach (string problem in RunPlace.Problems(options.Folder, options.Resume, job))
        {
            AddWrong(problem);
        }

        if (report is not null && OptionFolder.Unwritable(Path.GetDirectoryName(report)!) is { } unwritable)
        {
            AddWrong($"--report {report} cannot be used: {unwritable}");
        }

        if (options.HttpPort is { } port && PortCheck.Problem("--http-port", IPAddress.Loopback, port) is { } taken)
        {
            AddWrong(taken.Text);
        }
    }

    private void AddWrong(string problem)
    {
        _problems.Add(problem);
        _onlyRefused = false;
    }

    private PartiesPlan? PlanOfParties(JobValues job, RunOptions options)
    {
        try
        {
            foreach (var party in options.Parties.Where(party => party.Trainer is null))
            {
                Datasets.Check(party.Data, DatasetLimits.None);
            }

            _ = CodeKey.Of(options.Resume ? job.WithInputsIn(options.Folder) : job);
            bool awaitsStart = !options.KeepsStart && job.Start == LocalParties.StartIn(options.Folder) && options.Parties[0].IsScript;
            int values = awaitsStart ? 0 : StoredJob.Load(options.Folder, job, JobFactory.Make).Definition.LongestAnswer;
            _warnings.AddRange(job.Task.Diagnostics(options.Resume ? job.WithInputsIn(options.Folder) : job));
            return new PartiesPlan(job, options.Parties, values, options.Folder);
        }
        catch (Exception e) when (Refusals.IsExpected(e) && !InternalError.Is(e))
        {
            AddWrong(Refusals.Line(e));
            return null;
        }
    }

    private IRunPlan? PlanOf(JobValues job, RunOptions options)
    {
        if (job.Task.NeedsTrainers(job) || (job.Task.NeedsTables && !Datasets.IsTable(job.Data)))
        {
            return null;
        }

        try
        {
            job = !job.Task.HasServer ? StoredJob.ForLedger(options.Folder, job)
                : options.Resume ? StoredJob.ValuesIn(options.Folder, job)
                : job;
            _warnings.AddRange(job.Task.Diagnostics(job));
            var plan = job.Task.Plan(job, options.Folder, options.OlderCheckpoints);
            _warnings.AddRange(plan.Diagnostics);
            return plan;
        }
        catch (Exception e) when (Refusals.IsExpected(e) && !InternalError.Is(e))
        {
            AddWrong(Refusals.Line(e));
            return null;
        }
    }

    /// <summary>The floors that the run's own nodes will hold the server to.</summary>
    private void CheckPolicy(JobValues job, RunOptions options)
    {
        if (!job.Task.HasServer)
        {
            return;
        }

        if (!job.Delivery.HasLeaders)
        {
            if (!options.AllowPlain)
            {
                _problems.Add("layout is plain, which shows updates to the server; the nodes take part only with --allow-plain.");
            }

            return;
        }

        if (job.Leaders < options.MinLeaders)
        {
            _problems.Add($"leaders is {job.Leaders}, below the nodes' minimum of {options.MinLeaders}. Raise leaders, or lower --min-leaders.");
        }

        if (TwoSites.WouldAdmit(job.KMin, job.LocalFloor(options.MinKMin)))
        {
            _problems.Add($"k-min is 2, and {TwoSites.Refusal}. Locally, the job's key or --min-k 2 suffices.");
        }
        else if (job.KMin < job.LocalFloor(options.MinKMin))
        {
            _problems.Add($"k-min is {job.KMin}, below the nodes' minimum of {options.MinKMin}. Raise k-min, or lower --min-k.");
        }
    }

    private void CheckRoom()
    {
        if (Plan is null)
        {
            return;
        }

        long memory = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        if (Plan.Memory > memory)
        {
            _warnings.Add(GeneralCodes.RunMayNotFit.Of(
                "memory",
                $"The run may need {Bytes.Show(Plan.Memory)} of memory and the machine has {Bytes.Show(memory)}. Use fewer processes."));
        }

        long free = RunPlace.FreeBytes(Plan.Folder);
        if (Plan.FolderBytes > free)
        {
            _warnings.Add(GeneralCodes.RunMayNotFit.Of(
                "disk",
                $"The run may need {Bytes.Show(Plan.FolderBytes)} in {Plan.Folder}, where {Bytes.Show(free)} are free. "
                    + "Name another --folder."));
        }
    }
}
