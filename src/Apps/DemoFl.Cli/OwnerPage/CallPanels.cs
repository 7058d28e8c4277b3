using DemoFl.Cli.Commands;
using DemoFl.Hosting.Nodes;
using DemoFl.JobCode;

namespace DemoFl.Cli.OwnerPage;

/// <summary>The calls of site functions at this node, and the tables that it has released.</summary>
internal static class CallPanels
{
    /// <summary>The most rows of one table on the page. The command has no limit.</summary>
    private const int MaxRows = 1000;

    private const string AboutCalls =
        "Your node computed these calls. A summed result left only under a mask. The details of a fault stay at your site, and may "
        + "quote your data. `demofl node calls JOB --arguments` shows the whole arguments.";

    private const string AboutTables = "These tables are your site's own. The analyst gets each one if all sites answer its call.";

    /// <summary>Empty for a node that has never computed a call.</summary>
    public static Panel[] Of(NodeHost host)
    {
        string[] names = [.. Enumerable.Range(0, host.Count).Select(host.NameOf)];
        if (!CallLog.AllIn(host.Owner.State).Any(log => names.Contains(log.Node)))
        {
            return [];
        }

        var jobs = new Lazy<CallHistory[]>(NewestFirst);
        var calls = Panel.Read("Calls of site functions", AboutCalls, () => jobs.Value.Select(CallsOf));
        var tables = Panel.Read("Released tables", AboutTables, () => jobs.Value.SelectMany(TablesOf));
        return tables.Entries is [] ? [calls] : [calls, tables];

        CallHistory[] NewestFirst() => [.. Enumerable.Reverse(CallHistory.In(host.Owner.State, names.Contains))];
    }

    private static PanelEntry CallsOf(CallHistory job) =>
        new(job.Title, [.. job.Summary, .. Shortened(job, job.Calls.Count, "newest"), .. job.Failure])
        {
            Time = job.Calls.LastOrDefault()?.Time ?? job.Job.Time,
            Table = [CallHistory.Headings, .. Enumerable.Reverse(job.Calls).Take(MaxRows).Select(CallHistory.CellsOf)],
        };

    private static IEnumerable<PanelEntry> TablesOf(CallHistory job)
    {
        foreach (var call in Enumerable.Reverse(job.Calls))
        {
            if (job.Log.ReadTable(call) is not { } table)
            {
                continue;
            }

            yield return new PanelEntry($"{job.Title}, call {call.Number} of {call.Function}", Shortened(job, table.Rows, "first"))
            {
                Time = call.Time,
                Table = [.. CallHistory.CellsOf(table).Take(1 + MaxRows)],
            };
        }
    }

    private static string[] Shortened(CallHistory job, int rows, string which) =>
        rows > MaxRows ? [$"These are the {which} {MaxRows:N0} of {rows:N0}. `demofl node calls {job.Job.Number}` shows all."] : [];
}
