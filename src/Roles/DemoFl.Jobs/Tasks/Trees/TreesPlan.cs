using System.Text.Json.Nodes;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Reporting;
using DemoFl.Trees;

namespace DemoFl.Jobs;

/// <summary>Resource estimate for boosted trees. Vector sizes depend on the data, so these are upper bounds.</summary>
internal sealed record TreesPlan(JobValues Job, TableTask Task, string Folder, Relay.Job Made) : IRunPlan
{
    /// <summary>Log bytes per node of a tree's last level, covering splits and values.</summary>
    private const long NodeBytes = 32;

    private readonly TreeSettings _settings = Job.Trees with { Rounds = Job.Rounds };

    public long BytesUp => (long)Made.Definition.LongestAnswer * sizeof(long);

    public long FolderBytes => (Job.Rounds * (NodeBytes << _settings.Depth)) + (Job.Parties * BytesUp);

    public long Memory => ((1 + Math.Min(Job.Processes, Job.Parties)) * IRunPlan.RuntimeBytes) + (3 * Job.Parties * BytesUp);

    public JsonObject ToJson() =>
        new()
        {
            ["model"] = Job.Model,
            ["target"] = Task.Target.Name,
            ["columns"] = new TreeInputs(Task.Schema).Features.Length,
            ["data"] = Job.Data,
            ["parties"] = Job.Parties,
            ["processes"] = Math.Min(Job.Processes, Job.Parties),
            ["boostingRounds"] = Job.Rounds,
            ["rounds"] = Made.Rules.Rounds,
            ["layout"] = Job.Delivery.Name,
            ["leaders"] = Job.Delivery.Leaders(Job.Leaders),
            ["epsilon"] = Job.IsPrivate ? Job.Epsilon : null,
            ["delta"] = Job.IsPrivate ? Job.Delta : null,
            ["partyBytesUp"] = BytesUp,
            ["memoryBytes"] = Memory,
            ["folder"] = Folder,
            ["folderBytes"] = FolderBytes,
        };

    public void Write(TextWriter output)
    {
        output.WriteLine(IRunPlan.Line("model", $"trees, {Job.Rounds:N0} boosting rounds of {_settings.Depth} levels"));
        output.WriteLine(
            IRunPlan.Line(
                "predicts",
                $"'{TextTable.Printable(Task.Target.Name)}' from {new TreeInputs(Task.Schema).Features.Length:N0} columns"
            )
        );
        output.WriteLine(IRunPlan.Line("data", $"{TextTable.Printable(Job.Data)}"));
        output.WriteLine(
            IRunPlan.Line("parties", $"{Job.Parties:N0} in {Math.Min(Job.Processes, Job.Parties):N0} processes, all of them in each sum")
        );
        string refinement = Job.IsPrivate ? "" : ", and a few more if bins need refining";
        output.WriteLine(IRunPlan.Line("rounds", $"{Job.Rounds:N0}, in up to {Made.Rules.Rounds:N0} secure aggregations{refinement}"));
        output.WriteLine(
            IRunPlan.Line("layout", $"{(Job.Delivery.HasLeaders ? $"{Job.Delivery.Name}, {Job.Leaders} leaders" : "plain: no privacy")}")
        );
        if (Made.Subject is StoredTreeRun { Run: PrivateTreeRun run })
        {
            string noise = $"the noise on each leaf has a standard deviation of {NumberText.Trimmed(run.NoiseInRows, 3)} rows";
            output.WriteLine(IRunPlan.Line("privacy", $"epsilon {Job.Epsilon}, delta {Job.Delta}; {noise}"));
        }

        output.WriteLine(IRunPlan.Line("party", $"up to {Bytes.Show(BytesUp)} a round"));
        LeaderTraffic.Write(Job, BytesUp, output);
        output.WriteLine(IRunPlan.Line("memory", $"up to {Bytes.Show(Memory)}"));
        output.WriteLine(IRunPlan.Line("folder", $"{TextTable.Printable(Folder)}, up to {Bytes.Show(FolderBytes)}"));
    }
}
