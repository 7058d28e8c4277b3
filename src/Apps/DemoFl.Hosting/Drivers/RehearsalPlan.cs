using DemoFl.Consent;
using DemoFl.Hosting.Runs;
using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.Protocol;
using DemoFl.Sites;
using Microsoft.Extensions.Logging;

namespace DemoFl.Hosting.Drivers;

/// <summary>The sites of a <see cref="Rehearsal"/>, and where it keeps its jobs.</summary>
internal sealed record RehearsalOptions(IReadOnlyList<RehearsedSite> Sites)
{
    /// <summary>The full path of a folder that is kept; null for a temporary one.</summary>
    public string? Folder { get; init; }

    public Action<ILoggingBuilder> Logging { get; init; } = _ => { };
}

/// <summary>One site of a rehearsal.</summary>
/// <param name="Name">Its node's name.</param>
/// <param name="Data">A table, any path for code without a schema, or <see cref="DataSettings.OwnFunctions"/>.</param>
/// <param name="Functions">Its C# functions; null if it runs the job's code.</param>
internal sealed record RehearsedSite(string Name, string Data, OwnFunctions? Functions = null);

/// <summary>A job as a rehearsal runs it: the local sites stand in for those that it names, and their data for its dataset.</summary>
/// <param name="Options">The analyst's options, with the keys that the rehearsal fills in.</param>
/// <param name="Job">Their values, with a process for each site.</param>
/// <param name="Parties">The sites, with their data as a node takes it.</param>
internal sealed record RehearsalPlan(DriverOptions Options, JobValues Job, LocalParty[] Parties)
{
    public NodePolicy Floors => new(MinKMin: Job.LocalFloor(new NodePolicy().MinKMin));

    /// <exception cref="CliException">The job, the sites and the folder do not fit together.</exception>
    public static async Task<RehearsalPlan> OfAsync(DriverOptions options, RehearsalOptions rehearsal, CancellationToken cancellation)
    {
        var given = options.GivenKeys();
        RequireFolder(options.Number, rehearsal.Folder);
        string[] names = [.. rehearsal.Sites.Select(site => site.Name)];
        RequireSites(names, given);
        options = WithLocalSites(options, names);
        var job = options.Read([]).With(CommonKeys.Processes, $"{names.Length}")!;
        LocalParty[] parties = [.. rehearsal.Sites.Select(site => new LocalParty(site.Name, DataOf(site, job)))];
        var run = new RunOptions(rehearsal.Folder ?? "", Resume: false, AllowPlain: false, 0, 0, HttpPort: null, LogLevel.None);
        var leaders = new LocalLeaders(job, run with { Parties = parties });
        if (leaders.Problem() is { } problem)
        {
            throw new CliException(problem);
        }

        if (leaders.ElectionWindow is { } window)
        {
            options = Override(options, DeadlineKeys.Election.Key, window);
        }

        if (CodeKey.IsSetIn(given))
        {
            options = options with { Code = await CodeRehearsal.CompleteAsync(options.Code, cancellation) };
        }

        return new RehearsalPlan(options, job, parties);
    }

    private static DriverOptions WithLocalSites(DriverOptions options, string[] names)
    {
        options = Override(options, CommonKeys.Parties.Key, $"{names.Length}");
        options = Override(options, QueueKeys.Sites, string.Join(',', names.Order(StringComparer.Ordinal)));
        options = Override(options, QueueKeys.Dataset, QueryKey.None);
        return Override(options, QueueKeys.Readers, Coordinator.Definitions.JobReaders.Auto);
    }

    /// <summary>Sets a key as <c>--set</c> does, so that defaults and rules follow it, and a resumed job is compared with it.</summary>
    private static DriverOptions Override(DriverOptions options, string key, string text) =>
        options with
        {
            Set = [.. options.Set, $"{key}={text}"],
        };

    /// <summary>The analyst's value of a key; null if she has set none, or an invalid one.</summary>
    private static T? GivenValue<T>(JobSetting<T> setting, Dictionary<string, string> given)
        where T : struct => given.TryGetValue(setting.Key, out string? text) ? setting.Parse(text)?.Value : null;

    private static void RequireFolder(uint? number, string? folder)
    {
        if (number is not null && (folder is null || !File.Exists(Path.Combine(folder, ReadyServer.TokenFileName))))
        {
            throw new CliException($"There is no rehearsal with job {number} to resume. Give the --folder in which it was kept.");
        }

        if (folder is not null && RunPlace.HoldsRun(folder))
        {
            throw new CliException($"The folder {folder} holds another kind of run. Name another --folder.");
        }
    }

    private static void RequireSites(string[] names, Dictionary<string, string> given)
    {
        if (Array.Find(names, name => !NodeName.IsValid(name) || name == LocalPlan.ServerName) is { } invalid)
        {
            throw new CliException($"'{invalid}' is not a party's name. A name is not 'server', and has {NodeName.Rule}.");
        }

        if (names.CountBy(name => name).FirstOrDefault(name => name.Value > 1).Key is { } twice)
        {
            throw new CliException($"Two parties are named {twice}. Give each its own name.");
        }

        bool allowsTwo = GivenValue(AggregationKeys.AllowsTwo, given) ?? false;
        if (names.Length < TwoSites.Count || (names.Length == TwoSites.Count && !allowsTwo))
        {
            throw new CliException(
                "Secure aggregation needs three parties: of two, each can subtract its own part from the total. "
                    + $"Add parties, or to accept two, set `{TwoSites.Key}: true` in the job. "
                    + "Separate nodes also need it in their policies."
            );
        }

        if (given.TryGetValue(CommonKeys.Parties.Key, out string? parties) && GivenValue(CommonKeys.Parties, given) != names.Length)
        {
            throw new CliException($"parties is {parties}, but {names.Length} are given. Leave the key parties out.");
        }
    }

    private static string DataOf(RehearsedSite site, JobValues job)
    {
        bool hasCode = CodeKey.IsSetIn(job.Texts);
        if (site.Functions is null && !hasCode)
        {
            throw new CliException($"{site.Name} has no functions to call. Set code to the folder with sites.py or sites.R.");
        }

        if (site.Functions is not null && hasCode)
        {
            throw OwnFunctions.BesideCode();
        }

        if (DataSettings.IsTrainer(site.Data))
        {
            return site.Functions is null
                ? throw new CliException($"{site.Name} has a trainer, but site functions need data. Give its table, file or folder.")
                : site.Data;
        }

        if (!job.HasSchema && site.Functions is null)
        {
            return DataSettings.OwnCodeSpec(site.Data);
        }

        if (DataSettings.ServicePathOf(site.Data) is not null)
        {
            throw CodeRehearsal.ServiceAsTable();
        }

        string table = Learning.Datasets.Resolve(site.Data, CommandContext.Current.Folder);
        Learning.Datasets.CheckPaths(table);
        return table;
    }
}
