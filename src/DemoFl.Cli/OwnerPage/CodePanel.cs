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

    private static IEnumerable<PanelEntry> Failures(NodeHost host) =>
        from data in host.Data.CodePaths
        from folder in new CodeStore(host.Owner.State, data).JobFolders(host.Name)
        let path = Path.Combine(folder, CodeStore.FailureName)
        where File.Exists(path)
        let lines = File.ReadAllText(path).Split('\n')
        select new PanelEntry(lines[0], lines[1..]) { Time = File.GetLastWriteTimeUtc(path) };
}
