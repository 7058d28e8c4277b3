using DemoFl.Hosting.Nodes;
using DemoFl.JobCode;

namespace DemoFl.Cli.OwnerPage;

/// <summary>The last output of each job whose code has failed at this node.</summary>
internal static class CodePanel
{
    private const string About = "This output stays at your site. It may quote your data, so read it before you pass it on.";

    /// <summary>Empty for a node that runs no job's code.</summary>
    public static Panel[] Of(NodeHost host) =>
        host.Data.TakesCode ? [Panel.Read("Failures of jobs’ code", About, () => Failures(host))] : [];

    private static IEnumerable<PanelEntry> Failures(NodeHost host)
    {
        var stores = host.Data.CodePaths.Select(data => new CodeStore(host.Owner.State, data));
        foreach (string folder in stores.SelectMany(store => store.JobFolders(host.Name)))
        {
            string path = Path.Combine(folder, CodeStore.FailureName);
            if (File.Exists(path))
            {
                string[] lines = File.ReadAllText(path).Split('\n');
                yield return new PanelEntry(lines[0], lines[1..]) { Time = File.GetLastWriteTimeUtc(path) };
            }
        }
    }
}
