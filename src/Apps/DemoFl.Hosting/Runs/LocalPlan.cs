using DemoFl.Analytics.Disclosure;
using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Storage;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Hosting.Runs;

/// <summary>The server and the nodes of a local run, whether a launcher starts them as commands or hosts them in its process.</summary>
internal sealed class LocalPlan
{
    public const string ServerName = "server";

    /// <summary>Writes the run's keys and roster into its folder. The parties' trainers must be listening.</summary>
    /// <exception cref="InvalidDataException">The run is to resume, and its report is damaged.</exception>
    public LocalPlan(JobValues job, RunOptions options)
    {
        RequireReport(options);
        Job = WithDefaults(job, options);
        Leaders = new LocalLeaders(Job, options);
        IsRepeatable = RepeatableRun.Decide(Job, options);
        Identities = new LocalIdentities(Job, options.Folder, ServerName) { Parties = options.Parties, Spares = Leaders.Spares };
        Names = Identities.Prepare();
        InheritDraws(Job, Identities);
        SharesTestTable = SharesTestTableWith(Job, options.Parties);

        var floors = new NodePolicy(options.MinLeaders, Job.LocalFloor(options.MinKMin), options.AllowPlain);
        var processes = Enumerable.Range(0, Job.Processes).Where(process => Identities.PartiesOf(process).Count > 0);
        Nodes =
        [
            .. Leaders.Spares.Select(name => new LocalNode(name, Identities.KeyFolder, Identities.RosterFile) { Floors = floors }),
            .. processes.Select(process => Identities.NodeOf(process) with { Floors = floors, IsRepeatable = IsRepeatable }),
        ];

        Served = Leaders.ElectionWindow is { } window ? Job.With(DeadlineKeys.Election, window)! : Job;
    }

    /// <summary>The job with its defaults. Trainers are told which keys this one sets.</summary>
    public JobValues Job { get; }

    /// <summary>The job with the deadlines that its server uses.</summary>
    public JobValues Served { get; }

    public LocalLeaders Leaders { get; }
    public LocalIdentities Identities { get; }
    public NodeNames Names { get; }
    public IReadOnlyList<LocalNode> Nodes { get; }
    public bool IsRepeatable { get; }

    /// <inheritdoc cref="Relay.ServerSettings.SharesTestTable"/>
    public bool SharesTestTable { get; }

    /// <summary>The job with the hyperparameters of its start file, as far as that file is known.</summary>
    public static JobValues WithDefaults(JobValues job, RunOptions options)
    {
        if (options.Resume)
        {
            return StartDefaults.ApplyStored(job, options.Folder);
        }

        // A script writes its start file only when the run begins.
        return options.Parties is [{ IsScript: true }, ..] ? job : StartDefaults.Apply(job);
    }

    /// <exception cref="InvalidDataException">The run is to resume, and its report is damaged.</exception>
    public static void RequireReport(RunOptions options)
    {
        if (options.Resume)
        {
            // The server would continue without a damaged report.
            RunReport.Read(Path.Combine(options.Folder, RunReport.FileName));
        }
    }

    /// <inheritdoc cref="Relay.ServerSettings.SharesTestTable"/>
    public static bool SharesTestTableWith(JobValues job, IReadOnlyList<LocalParty> parties)
    {
        var tables = parties.Where(party => party.Trainer is null).Select(party => FileOf(party.Data));
        return Datasets.IsTable(job.Data) && (parties is [] || tables.Contains(FileOf(job.Data)));
    }

    private static string? FileOf(string data) =>
        Datasets.PlaceOf(Datasets.Canonical(data)) is { Length: > 0 } place ? Path.GetFullPath(place) : null;

    /// <summary>
    /// Each run has new nodes. If the start file lies in a run's folder or among its checkpoints, they take over that run's logs of
    /// held-out rows, and so notice a changed split as a node that stays would.
    /// </summary>
    public static void InheritDraws(JobValues job, LocalIdentities identities)
    {
        if (!File.Exists(job.Start))
        {
            return;
        }

        var folder = new FileInfo(job.Start).Directory!;
        var runFolder = folder.Name == RunFiles.Checkpoints ? folder.Parent! : folder;
        string earlierKeys = new LocalIdentities(job, runFolder.FullName).KeyFolder;
        try
        {
            foreach (string log in Directory.GetFiles(earlierKeys, $"*{DrawLog.Extension}"))
            {
                string inherited = Path.Combine(identities.KeyFolder, Path.GetFileName(log));
                if (!File.Exists(inherited))
                {
                    File.Copy(log, inherited);
                }
            }
        }
        catch (Exception e) when (e is DirectoryNotFoundException or UnauthorizedAccessException)
        {
            // The folder is no run's, or its keys are private to the user who has shared the model.
        }
    }
}
