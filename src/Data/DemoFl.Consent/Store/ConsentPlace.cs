namespace DemoFl.Consent;

/// <summary>
/// The address of some decisions. Those about a table lie beside its disclosure log, so that they follow the table to another state folder.
/// </summary>
/// <param name="Name">The node's name or the full path by which their owner knows them.</param>
/// <param name="Folder">The full path of their folder.</param>
internal sealed record ConsentPlace(string Name, string Folder)
{
    /// <summary>The ending of a dataset's folder, after the path of its disclosure log.</summary>
    public const string Extension = ".requests";

    /// <summary>The path of a dataset's disclosure log.</summary>
    public string Book => Path.ChangeExtension(Folder, extension: null);

    public static ConsentPlace OfDataset(string name, string disclosureLog) => new(name, Path.GetFullPath(disclosureLog + Extension));

    /// <summary>The same where nothing is shown to the owner.</summary>
    public static ConsentPlace Beside(string disclosureLog) => OfDataset(name: "", disclosureLog);

    public static ConsentPlace OfJobs(string state, string node) => new(node, Path.GetFullPath(Path.Combine(JobsRoot(state), node)));

    /// <summary>The parent of the nodes' folders.</summary>
    public static string JobsRoot(string state) => Path.Combine(state, "approvals");

    public static ConsentPlace OfRosters(string folder) => new(folder, Path.GetFullPath(Path.Combine(folder, "changes" + Extension)));
}
