namespace DemoFl.Relay.Jobs;

/// <summary>What a server that takes jobs knows of them: how their settings read, and how their events are written down. Thread-safe.</summary>
public interface IJobDesk
{
    /// <summary>Reads a job's settings, and the data and files that they name.</summary>
    /// <exception cref="JobRefusedException">They do not make a job here.</exception>
    Job Make(IReadOnlyDictionary<string, string> settings);

    /// <summary>Makes the job for a run folder, which may hold a run that an earlier release began.</summary>
    /// <exception cref="JobRefusedException">The settings do not make a job here.</exception>
    Job Make(IReadOnlyDictionary<string, string> settings, string folder) => Make(settings);

    /// <summary>Adds the defaults of all other keys, so that a later release reads the same job. Opens no file.</summary>
    /// <exception cref="JobRefusedException">The settings are invalid.</exception>
    internal IReadOnlyDictionary<string, string> Complete(IReadOnlyDictionary<string, string> settings) => settings;

    /// <summary>The path on this machine of a file that the settings name.</summary>
    internal string PathOf(string setting) => setting;

    /// <summary>The keys, apart from inputs, that make the server open a path or an address; each with its path, if it has one.</summary>
    /// <exception cref="JobRefusedException">The settings are invalid.</exception>
    internal IReadOnlyList<(string Key, string? Path)> ServerResources(IReadOnlyDictionary<string, string> settings) => [];

    /// <summary>Whether a key has its default value.</summary>
    internal bool IsDefault(string key, string value) => false;

    /// <summary>A tree of the model in a job's folder, by its zero-based index; null if there is no such tree.</summary>
    /// <exception cref="IOException">The folder has no tree model.</exception>
    internal Pages.TreeOutline? Tree(string folder, int index) => null;

    /// <summary>Writes what happens in a run as JSON objects, one a line, each at once.</summary>
    IRunObserver Observe(TextWriter events);

    /// <summary>Likewise the end of a run.</summary>
    void Conclude(TextWriter events, JobOutcome outcome);
}
