namespace DemoFl.Relay.Jobs;

/// <summary>What a server that takes jobs knows of them: how their settings read, and how their events are written down. Thread-safe.</summary>
internal interface IJobDesk
{
    /// <summary>Reads a job's settings, and the data and files that they name.</summary>
    /// <exception cref="JobRefusedException">They do not make a job here.</exception>
    Job Make(IReadOnlyDictionary<string, string> settings);

    /// <summary>Makes the job for a run folder, which may hold a stored run.</summary>
    /// <exception cref="JobRefusedException">The settings do not make a job here.</exception>
    Job Make(IReadOnlyDictionary<string, string> settings, string folder) => Make(settings);

    /// <summary>Reads a job's settings, and opens no file.</summary>
    /// <exception cref="JobRefusedException">The settings are invalid.</exception>
    internal ParsedJob Read(IReadOnlyDictionary<string, string> settings) => new(settings, () => [], folder => Make(settings, folder));

    /// <summary>The same for a new job, whose settings may be rewritten before they are stored.</summary>
    /// <exception cref="JobRefusedException">The settings are invalid.</exception>
    internal ParsedJob ReadUpload(IReadOnlyDictionary<string, string> settings) => Read(settings);

    /// <summary>The path on this machine of a file that the settings name.</summary>
    internal string PathOf(string setting) => setting;

    /// <summary>Whether a key has its default value.</summary>
    internal bool IsDefault(string key, string value) => false;

    /// <summary>A tree of the model in a job's folder, by its zero-based index; null if there is no such tree.</summary>
    /// <exception cref="IOException">The folder has no tree model.</exception>
    internal Pages.TreeOutline? Tree(IReadOnlyDictionary<string, string> settings, string folder, int index) => null;

    /// <summary>The sites and questions of a job; null unless its settings are those of a study plan.</summary>
    internal Pages.PlanRow? Plan(IReadOnlyDictionary<string, string> settings) => null;

    /// <summary>Null unless the job trains weights by secure aggregation without noise.</summary>
    internal ModelOrigin? OriginOf(V1.JobEntry job) => null;

    /// <summary>Writes what happens in a run as JSON objects, one a line, each at once.</summary>
    IRunObserver Observe(TextWriter events);

    /// <summary>The same, with the names of the nodes that an event has by their ids.</summary>
    internal IRunObserver Observe(TextWriter events, Func<Protocol.NodeId, string> nameOf) => Observe(events);

    /// <summary>Likewise the end of a run.</summary>
    void Conclude(TextWriter events, JobOutcome outcome);
}

/// <summary>A job's valid settings.</summary>
/// <param name="Settings">With the defaults of all other keys, so that the job stays the same when a default changes.</param>
/// <param name="ServerResources">The keys, apart from inputs, that make the server open a path or an address, with their paths.</param>
/// <param name="Make">Makes the job for a run folder.</param>
internal sealed record ParsedJob(
    IReadOnlyDictionary<string, string> Settings,
    Func<IReadOnlyList<(string Key, string? Path)>> ServerResources,
    Func<string, Job> Make
);
