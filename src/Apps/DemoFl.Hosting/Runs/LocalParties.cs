using DemoFl.Consent;
using DemoFl.Hosting.Simulations;
using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.Protocol;
using DemoFl.Sites;

namespace DemoFl.Hosting.Runs;

/// <summary>A party of a local run that has its own data.</summary>
/// <param name="Name">The node's name.</param>
/// <param name="Data">A dataset, or <c>trainer:</c> and an address or a Python trainer's FILE.py:NAME.</param>
internal sealed record LocalParty(string Name, string Data)
{
    public string? Trainer => DataSettings.IsTrainer(Data) ? Data[DataSettings.TrainerPrefix.Length..] : null;

    /// <summary>Whether the run has to start the trainer.</summary>
    public bool IsScript => Trainer is { } trainer && trainer.Split(':')[0] is not ("in-process" or "unix" or "http" or "https");

    /// <summary>NAME=DATA or DATA. An option such as <c>a.csv,sheet=May</c> is no name, because of its comma.</summary>
    public static LocalParty Parse(string text, int index)
    {
        if (text.Split('=', 2) is [var name, var data])
        {
            bool isName = name.AsSpan().IndexOfAny(@",:/\") < 0;
            if (isName && !File.Exists(CommandContext.Current.PathOf(text)))
            {
                return new LocalParty(name, data);
            }
        }

        return new LocalParty(LocalIdentities.ProcessName(index), text);
    }
}

/// <summary>Reads a job together with <c>--party</c> and <c>--trainer</c>, which decide some of its defaults.</summary>
internal static class LocalParties
{
    /// <summary>The fewest parties that nodes accept in a sum by default.</summary>
    private const int DefaultCount = 3;

    /// <summary>Where the first trainer saves the initial model of a job that names none.</summary>
    public static string StartIn(string folder) => Path.Combine(folder, "start.safetensors");

    /// <summary>In a simulation, a running trainer that serves all parties stays a single party of the result.</summary>
    /// <exception cref="CliException">The parties do not fit each other or the job.</exception>
    /// <exception cref="SettingsException">The job is invalid.</exception>
    public static (JobValues Job, LocalParty[] Parties) Read(
        string? path,
        string[] set,
        string[] data,
        string[] trainers,
        string folder,
        bool simulates = false
    )
    {
        JobPaths.Warn(path, set);
        LocalParty[] parties = [.. data.Concat(trainers.Select(trainer => DataSettings.TrainerPrefix + trainer)).Select(LocalParty.Parse)];
        var written = PeekAtFile(path, set);
        if (TaskRegistry.Find(written.GetValueOrDefault(TaskRegistry.Key)) is { IsDriven: true })
        {
            throw new CliException(FunctionsTask.NeedsDriver);
        }

        if (CodeKey.IsSetIn(written))
        {
            parties = ForCode(parties);
        }

        if (parties.Length == 0)
        {
            var split = LocalJob.Read(path, set);
            SimulationCheck.RequireHonoured(simulates ? split.Given.Keys : [], splitsData: true);
            return (split, []);
        }

        bool isOneForAll = (data, trainers) is ([], [_]);
        var given = JobFile.Peek(path, set);
        SimulationCheck.RequireHonoured(simulates ? given.Keys : [], splitsData: false);
        bool hasTwo = bool.TryParse(given.GetValueOrDefault(TwoSites.Key), out bool isSet) && isSet;
        if (!isOneForAll && parties.Length < DefaultCount && !hasTwo && !given.ContainsKey(AggregationKeys.KMin.Key))
        {
            throw new CliException(
                "Secure aggregation needs three parties: of two, each can subtract its own update from the sum. "
                    + $"Add parties, or to accept two, set `{TwoSites.Key}: true` in the job. "
                    + "Separate nodes also need it in their policies."
            );
        }

        var defaults = Defaults(parties, given, folder);
        if (!isOneForAll || !(hasTwo || given.ContainsKey(QueueKeys.Sites)))
        {
            defaults[CommonKeys.Parties.Key] = $"{(isOneForAll ? DefaultCount : parties.Length)}";
        }

        if (simulates)
        {
            // Only the rule that each leader needs a process reads it.
            defaults[CommonKeys.Processes.Key] = $"{CommonKeys.MaxProcesses}";
        }

        set = [.. set, .. defaults.Where(d => !given.ContainsKey(d.Key)).Select(d => $"{d.Key}={d.Value}")];
        var job = LocalJob.Read(path, set, parties);
        if (isOneForAll && simulates && !parties[0].IsScript)
        {
            return JobObjection(job, given) is { } unfit ? throw new CliException(unfit) : (job, parties);
        }

        parties = isOneForAll ? [.. Enumerable.Repeat(parties[0].Data, job.Parties).Select(LocalParty.Parse)] : parties;
        int processes = simulates ? job.Processes : ProcessesOf(job, parties, given.ContainsKey(CommonKeys.Processes.Key));
        return Objection(job, parties, given) is { } objection
            ? throw new CliException(objection)
            : (LocalJob.Read(path, [.. set, $"processes={processes}"], parties), parties);
    }

    /// <summary>A job in a pipe can be read only once.</summary>
    private static Dictionary<string, string> PeekAtFile(string? path, string[] set) =>
        JobFile.Peek(path is not null && JobPaths.LengthOf(path) > 0 ? path : null, set);

    /// <summary>Gives each party the job's code as its trainer.</summary>
    private static LocalParty[] ForCode(LocalParty[] parties)
    {
        if (parties is [] || Array.Exists(parties, party => party.Trainer is not null))
        {
            throw new CliException("code is set, so each party needs data and no trainer. Use `demofl run` with --party PATH for each.");
        }

        return Array.ConvertAll(parties, party => party with { Data = DataSettings.TrainerPrefix + DataSettings.OwnCodeSpec(party.Data) });
    }

    /// <summary>
    /// With a table among the parties, each has a node process of its own, and by default also with a script. Running trainers share one
    /// process for each leader, and one that can replace a leader.
    /// </summary>
    private static int ProcessesOf(JobValues job, LocalParty[] parties, bool isGiven)
    {
        if (Array.Exists(parties, party => party.Trainer is null || (party.IsScript && !isGiven)))
        {
            return parties.Length;
        }

        return Math.Min(parties.Length, isGiven ? job.Processes : job.Leaders + 1);
    }

    private static Dictionary<string, string> Defaults(LocalParty[] parties, Dictionary<string, string> given, string folder)
    {
        var defaults = new Dictionary<string, string>();
        var task = TaskRegistry.Find(given.GetValueOrDefault(TaskRegistry.Key, TaskRegistry.Default.Name));
        bool takesAnyData = task is { NeedsTables: false };
        bool hasTrainer = takesAnyData && parties.Any(party => party.Trainer is not null);
        bool isExternal =
            hasTrainer && given.GetValueOrDefault(ModelKeys.Model.Key, TrainingPlan.ExternalModel) == TrainingPlan.ExternalModel;
        if (hasTrainer && given.GetValueOrDefault(DeadlineKeys.Cap.Key, "0s") == "0s")
        {
            // Trainers that share a machine are slow without having failed.
            defaults[DeadlineKeys.Upload.Key] = "24h";
        }

        if (task is { NeedsTables: false, HasModel: false })
        {
            return defaults;
        }

        if (isExternal || !given.ContainsKey(CommonKeys.Data.Key))
        {
            defaults[EvaluationKeys.Evaluate.Key] = "false";
        }

        if (isExternal)
        {
            defaults[ModelKeys.Model.Key] = TrainingPlan.ExternalModel;
            defaults[ModelKeys.Start.Key] = parties[0].IsScript || File.Exists(StartIn(folder)) ? StartIn(folder) : StartModel.Random;
        }
        else if (
            takesAnyData
            && !given.ContainsKey(TableKeys.Schema.Key)
            && Array.Find(parties, party => party.Trainer is null) is { } first
        )
        {
            // Without a schema, the server takes the model's input shape from a dataset.
            defaults[CommonKeys.Data.Key] = first.Data;
        }

        return defaults;
    }

    private static string? Objection(JobValues job, LocalParty[] parties, Dictionary<string, string> given)
    {
        if (Array.Find(parties, party => !NodeName.IsValid(party.Name) || party.Name == LocalPlan.ServerName) is { } invalid)
        {
            return $"'{invalid.Name}' is not a party's name. A name is not 'server', and has {NodeName.Rule}.";
        }

        if (parties.CountBy(party => party.Name).FirstOrDefault(n => n.Value > 1).Key is { } twice)
        {
            return $"Two parties are named {twice}. Give each its own name.";
        }

        if (job.Parties != parties.Length)
        {
            return $"parties is {job.Parties}, but {parties.Length} are given. Leave the key parties out.";
        }

        return JobObjection(job, given);
    }

    private static string? JobObjection(JobValues job, Dictionary<string, string> given)
    {
        if (!job.Task.HasServer)
        {
            return "layout is ledger, whose local run splits one dataset. Set data, or start each party with `demofl institution`.";
        }

        if (given.GetValueOrDefault(ModelKeys.Partition.Key, "iid") != "iid")
        {
            return "partition is set, but each party has its own data. Leave partition out.";
        }

        return null;
    }
}
