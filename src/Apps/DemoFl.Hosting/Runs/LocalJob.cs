using System.Globalization;
using DemoFl.Jobs;

namespace DemoFl.Hosting.Runs;

/// <summary>
/// Reads a job whose nodes all run on this machine. Nodes that share a core respond slowly without having failed, so the default heartbeat
/// is longer, and the deadlines scale with the nodes per core. Values set by the job are kept.
/// </summary>
internal static class LocalJob
{
    /// <summary>Nodes per core up to which the default timeouts suffice.</summary>
    private const int NodesOfACore = 50;

    /// <summary>Maximum scale factor, so that a hung leader is still detected.</summary>
    private const double Longest = 10;

    /// <summary>
    /// A busy machine can keep a process waiting for seconds. One that dies is noticed at once, by its connection, so a long heartbeat
    /// only delays the replacement of one that hangs. Three such beats are within the default <c>close-deadline</c>.
    /// </summary>
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(8);

    /// <inheritdoc cref="JobFile.Read"/>
    public static JobValues Read(string? path, IReadOnlyList<string> overrides) => Read(path, overrides, Environment.ProcessorCount);

    /// <summary>The same for parties with names of their own, which a job may address as its sites.</summary>
    public static JobValues Read(string? path, IReadOnlyList<string> overrides, IEnumerable<LocalParty> parties) =>
        Read(path, overrides, Environment.ProcessorCount, [.. parties.Select(party => party.Name)]);

    internal static JobValues Read(string? path, IReadOnlyList<string> overrides, int cores, params string[] names)
    {
        var job = JobFile.Read(path, overrides);
        if (job.TextOf(QueueKeys.Sites) is not (null or QueueKeys.AnySites) && !AddressesOnly(job, names))
        {
            // Local nodes stand in for the sites.
            return Read(path, [.. overrides, $"{QueueKeys.Sites}={QueryKey.None}", $"parties={job.Parties}"], cores, names);
        }

        if (job.TextOf(QueueKeys.Dataset) is not null)
        {
            // The job's data stands in for their dataset.
            return Read(path, [.. overrides, $"{QueueKeys.Dataset}={QueryKey.None}"], cores, names);
        }

        return job.Task.HasServer ? JobFile.Read(path, overrides, TimeoutsOf(job, cores)) : job;
    }

    private static Dictionary<string, string> TimeoutsOf(JobValues job, int cores)
    {
        var usual = JobFile.Read(null, []);
        var timeouts = new Dictionary<string, string>();
        double share = Math.Clamp((double)job.Parties / (NodesOfACore * cores), 1, Longest);
        if (share > 1)
        {
            timeouts["heartbeat"] = Text(usual.Heartbeat * share);
            timeouts["key-deadline"] = Text(usual.KeyDeadline * share);
            timeouts["close-deadline"] = Text(usual.CloseDeadline * share);
        }

        // With another number of beats or another deadline, the longer heartbeat might notice a hung leader too late.
        if (job.MissedBeats == usual.MissedBeats && job.CloseDeadline >= usual.CloseDeadline)
        {
            timeouts["heartbeat"] = Text(Heartbeat);
        }

        return timeouts;
    }

    /// <summary>Whether the job's task addresses its sites by name, and all of them are among these parties.</summary>
    private static bool AddressesOnly(JobValues job, string[] names) =>
        job.Task.AddressesSites && job.Task.SitesOf(job).All(names.Contains);

    private static string Text(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{Math.Round(time.TotalMilliseconds)}ms");
}
