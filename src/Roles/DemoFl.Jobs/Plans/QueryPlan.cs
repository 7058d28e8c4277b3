using System.Text.Json.Nodes;
using DemoFl.Reporting;

namespace DemoFl.Jobs;

/// <summary>Resource estimate for a query, without the parties' rows.</summary>
internal sealed record QueryPlan(JobValues Values, Relay.Job Job, string Folder) : IRunPlan
{
    public long FolderBytes => (Job.Rules.Rounds + Values.Parties) * BytesUp;

    public long Memory => ((1 + Math.Min(Values.Processes, Values.Parties)) * IRunPlan.RuntimeBytes) + (3 * Values.Parties * BytesUp);

    private long BytesUp => (long)Job.Definition.LongestAnswer * sizeof(long);

    public JsonObject ToJson() =>
        new()
        {
            ["task"] = Job.Definition.Task.Name,
            ["data"] = Values.Data,
            ["parties"] = Values.Parties,
            ["rounds"] = Job.Rules.Rounds,
            ["partyBytesUp"] = BytesUp,
            ["memoryBytes"] = Memory,
            ["folder"] = Folder,
            ["folderBytes"] = FolderBytes,
        };

    public void Write(TextWriter output)
    {
        output.WriteLine(IRunPlan.Line("task", $"{Job.Definition.Task.Name}, in up to {Job.Rules.Rounds:N0} secure aggregations"));
        output.WriteLine(IRunPlan.Line("data", $"{TextTable.Printable(Values.Data)}, dealt to {Values.Parties:N0} parties"));
        output.WriteLine(IRunPlan.Line("party", $"up to {Bytes.Show(BytesUp)} a round"));
        LeaderTraffic.Write(Values, BytesUp, output);
        output.WriteLine(IRunPlan.Line("folder", $"{TextTable.Printable(Folder)}"));
    }
}
