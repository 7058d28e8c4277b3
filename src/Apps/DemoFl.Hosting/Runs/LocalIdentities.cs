using System.Globalization;
using DemoFl.Identity;
using DemoFl.Jobs;

namespace DemoFl.Hosting.Runs;

/// <summary>Who is who in a run on this machine: which process hosts which parties, and their keys and roster in the run's folder.</summary>
/// <param name="job">The run's.</param>
/// <param name="folder">The run's.</param>
/// <param name="servers">Their names.</param>
internal sealed class LocalIdentities(JobValues job, string folder, params IReadOnlyList<string> servers)
{
    /// <inheritdoc cref="RunOptions.Parties"/>
    public IReadOnlyList<LocalParty> Parties { get; init; } = [];

    /// <inheritdoc cref="LocalLeaders.Spares"/>
    public IReadOnlyList<string> Spares { get; init; } = [];

    public string KeyFolder => Path.Combine(folder, "keys");

    public string RosterFile => Path.Combine(folder, "roster.txt");

    public string PolicyFile => Path.Combine(KeyFolder, "policy.yaml");

    public bool IsAudited => job.Level() == Privacy.ProtectionLevel.Audited;

    /// <summary>The run's user owns all data, and consents by writing the job.</summary>
    private string Policy => (IsAudited ? "level: audited\n" : "") + (job.Get(SiteKeys.BySite) ? $"{SiteKeys.BySite.Key}: true\n" : "");

    public string KeyFileOf(string server) => Path.Combine(folder, $"{server}.key");

    public static string ProcessName(int process) => string.Create(CultureInfo.InvariantCulture, $"node-{process + 1:D3}");

    public string NameOf(int process) => Parties.Count > 0 ? Parties[PartiesOf(process).First].Name : ProcessName(process);

    /// <summary>Whether a node of this name is in a process of that one.</summary>
    public static bool IsHosted(string node, string process) => node == process || node.StartsWith($"{process}-", StringComparison.Ordinal);

    public (int First, int Count) PartiesOf(int process)
    {
        int first = (int)((long)job.Parties * process / job.Processes);
        return (first, (int)((long)job.Parties * (process + 1) / job.Processes) - first);
    }

    /// <summary>Makes every node's key and every server's beforehand, so that a roster can vouch for all of them.</summary>
    public NodeNames Prepare()
    {
        Directory.CreateDirectory(KeyFolder);
        if (Policy is not "")
        {
            File.WriteAllText(PolicyFile, Policy);
        }

        List<RosterEntry> entries = [];
        foreach (string server in servers)
        {
            using var key = IdentityKey.LoadOrCreate(KeyFileOf(server));
            entries.Add(new RosterEntry(server, key.PublicKey, IsServer: true));
        }

        string[] names = [.. Enumerable.Range(0, job.Processes).SelectMany(NamesOf)];
        CreateKeys([.. names.Select(NodeKeyFileOf).Where(file => !File.Exists(file))]);
        foreach (string name in names.Concat(Spares))
        {
            using var key = IdentityKey.LoadOrCreate(NodeKeyFileOf(name));
            entries.Add(new RosterEntry(name, key.PublicKey) { IsSpare = Spares.Contains(name) });
        }

        var roster = Roster.Empty.WithAll(entries);
        roster.Save(RosterFile);
        return NodeNames.Of(roster);
    }

    /// <summary>The settings of the process with this index, from 0.</summary>
    public LocalNode NodeOf(int process)
    {
        var (first, count) = PartiesOf(process);
        var node = new LocalNode(NameOf(process), KeyFolder, RosterFile)
        {
            Parties = [.. Parties.Skip(first).Take(count)],
            Split = Parties.Count > 0 ? [] : SplitArguments(first, count),
            PolicyFile = Policy is "" ? null : PolicyFile,

            // Each process would take all cores for itself.
            Threads = (int)Math.Ceiling((double)Environment.ProcessorCount / Math.Min(job.Processes, job.Parties)),
        };
        return job.Task.ConsentFor(job) is { } task
            ? node with { Allowed = [task], MinRows = int.Parse(job.Texts[TreeKeys.MinRows.Key], CultureInfo.InvariantCulture) }
            : node;
    }

    /// <summary>The ids ascend in the order of the parties. Groups are drawn in the order of the ids, and are then alike in every run.</summary>
    private static void CreateKeys(string[] files)
    {
        var keys = files.Select(_ => IdentityKey.Create()).OrderBy(key => new Protocol.Hash256(key.Id.Span));
        foreach (var (file, created) in files.Zip(keys))
        {
            using var key = created;
            key.Save(file);
        }
    }

    private string NodeKeyFileOf(string name) => Path.Combine(KeyFolder, $"{name}.key");

    private string[] SplitArguments(int first, int count)
    {
        string[] part = [Flags.Parts, $"{job.Parties}", Flags.Index, $"{first}", Flags.PartitionSeed, $"{job.Seed}"];
        return [Flags.Count, $"{count}", Flags.Data, job.Data, Flags.Partition, job.Partition, .. part];
    }

    public IEnumerable<string> NamesOf(int process)
    {
        var (first, count) = PartiesOf(process);
        if (Parties.Count > 0)
        {
            return Parties.Skip(first).Take(count).Select(party => party.Name);
        }

        return Enumerable.Range(0, count).Select(index => PartyName(process, index, count));
    }

    /// <summary>The name of one of the parties of a process that has <paramref name="count"/> parts of the job's data.</summary>
    public static string PartyName(int process, int index, int count) =>
        count == 1 ? ProcessName(process) : $"{ProcessName(process)}-{index + 1}";
}
