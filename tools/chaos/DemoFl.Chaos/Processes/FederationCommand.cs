using System.Globalization;

namespace DemoFl.Chaos.Processes;

/// <summary>The command lines of a federation's processes.</summary>
internal static class FederationCommand
{
    /// <summary>A scenario can keep sites of the roster away from the start.</summary>
    private const string AnySites = "--set=sites=any";

    public static IEnumerable<string> OfServer(ProcessFederation federation, FederationIdentities identities, bool resumes)
    {
        IEnumerable<string> arguments =
        [
            "server", "--listen", federation.Plan.Listen, "--port", Text(federation.Port), "--folder", federation.RunFolder, "--key", identities.KeyFileOfServer(ProcessFederation.Server),
            .. TrustOf(federation, identities), "--json", "--exit-with-input", AnySites, .. SettingsOf(federation),
        ];
        return resumes ? arguments.Append("--resume") : arguments;
    }

    /// <summary>Of a server that holds the run together with others; it goes on with what its folder has.</summary>
    public static IEnumerable<string> OfServer(ProcessCluster cluster, FederationIdentities identities, string name) =>
    [
        "server", "--cluster", cluster.PeersFileOf(name), "--cluster-port", "0", "--listen", cluster.Plan.Listen, "--port", "0", "--folder", cluster.RunFolderOf(name),
        "--key", identities.KeyFileOfServer(name), .. TrustOf(cluster, identities), "--json", "--exit-with-input", AnySites, .. SettingsOf(cluster),
    ];

    /// <param name="federation">Whose node.</param>
    /// <param name="identities">Its keys.</param>
    /// <param name="name">The node's.</param>
    /// <param name="servers">Where it finds the server, or one of several.</param>
    public static IEnumerable<string> OfNode(ProcessGroup federation, FederationIdentities identities, string name, params IEnumerable<Uri> servers)
    {
        IEnumerable<string> training = federation.Plan.Exact
            ? ["--trainer", federation.Trainer.Address, "--dither=none"]
            : ["--data", "generated", "--parts", Text(federation.Nodes.Count), "--index", Text(IndexOf(federation, name))];
        training = federation.Plan.Continues ? training.Append("--allow-continue") : training;
        training = federation.Plan.Spares.Contains(name) ? ["--no-data"] : training;
        return
        [
            "node", "--server", string.Join(',', servers), "--name", name, "--keys", identities.KeyFolder,
            .. TrustOf(federation, identities), "--json", "--exit-with-input", .. training,
        ];
    }

    public static IEnumerable<string> OfInstitution(ProcessAlliance alliance, string name) =>
    [
        "institution", "--peers", alliance.PeersFileOf(name), "--name", name, "--keys", alliance.KeyFolder, "--folder", alliance.RunFolderOf(name),
        "--listen", "127.0.0.1", "--port", "0", "--keep-checkpoints", "all", "--stay", "5m", "--trainer", alliance.Trainer.Address, "--json", "--exit-with-input",
        .. SettingsOf(alliance),
    ];

    public static IEnumerable<string> SettingsOf(ProcessGroup federation) => JobOf(federation).SelectMany(s => new[] { "--set", $"{s.Key}={s.Value}" });

    private static IEnumerable<string> TrustOf(ProcessGroup federation, FederationIdentities identities) => federation.Plan.Trust ?? ["--roster", identities.RosterFile];

    /// <summary>The settings of the job; the later of two of one name holds.</summary>
    private static SortedDictionary<string, string> JobOf(ProcessGroup federation)
    {
        var plan = federation.Plan;
        var job = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            ["parties"] = Text(plan.Nodes), ["processes"] = Text(plan.Nodes), ["rounds"] = Text(plan.Rounds), ["leaders"] = Text(plan.Leaders), ["seed"] = "7",
            ["election-window"] = "100ms", ["upload-deadline"] = "20s", ["close-deadline"] = "10s", ["tenure"] = "0",
        };
        if (plan.Continues)
        {
            job["on-party-lost"] = "continue";
        }

        if (plan.Exact)
        {
            (job["model"], job["start"], job["evaluate"]) = ("external", federation.StartFile, "false");
        }

        if (plan is { Exact: true, Clips: true })
        {
            (job["clip"], job["clip-min"], job["clip-max"]) = ("0.5", "0.5", "0.5");
            job["max-samples"] = Text((int)Training.GridUpdates.MaxSamples);
        }

        foreach (var (key, value) in plan.Job)
        {
            job[key] = value;
        }

        return job;
    }

    private static int IndexOf(ProcessGroup federation, string name) => federation.Nodes.TakeWhile(n => n != name).Count();

    private static string Text(int value) => value.ToString(CultureInfo.InvariantCulture);
}
