using System.Text.Json.Nodes;
using DemoFl.Hosting.Runs;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Hosting.Ledgers;

/// <summary>Resource estimate for a ledger run, whose blocks store every party's gradient.</summary>
internal sealed record LedgerPlan(JobValues Job, Dataset Examples, string Folder) : IRunPlan
{
    /// <summary>Baseline memory of the process.</summary>
    private const long RuntimeBytes = 90_000_000;

    /// <summary>Typical encoded size of a value in a block.</summary>
    private const int NumberBytes = 5;

    private int Length => (Examples.Classes == 2 ? 1 : Examples.Classes) * (Examples.Input.Length + 1);

    public long FolderBytes => (long)Job.Rounds * Job.Parties * Length * NumberBytes;

    public long Memory =>
        RuntimeBytes + (2L * Examples.Count * Examples.Input.Length * sizeof(float)) + (3L * Job.Parties * Length * sizeof(long));

    public JsonObject ToJson() =>
        new()
        {
            ["model"] = "softmax",
            ["parameters"] = Length,
            ["data"] = Job.Data,
            ["parties"] = Job.Parties,
            ["rounds"] = Job.Rounds,
            ["layout"] = "ledger",
            ["epsilon"] = Job.RoundEpsilon > 0 ? Job.Rounds * Job.RoundEpsilon : null,
            ["memoryBytes"] = Memory,
            ["folder"] = Folder,
            ["folderBytes"] = FolderBytes,
        };

    public void Write(TextWriter output)
    {
        output.WriteLine(IRunPlan.Line("model", $"softmax, {Length:N0} parameters"));
        output.WriteLine(IRunPlan.Line("data", $"{TextTable.Printable(Job.Data)}, {Examples.Count:N0} examples"));
        output.WriteLine(IRunPlan.Line("parties", $"{Job.Parties:N0}, each of which sees what the others send"));
        output.WriteLine(
            IRunPlan.Line(
                "privacy",
                Job.RoundEpsilon > 0
                    ? (FormattableString)
                        $"epsilon {Job.RoundEpsilon} a round, {NumberText.Trimmed(Job.RoundEpsilon * Job.Rounds)} in all {Job.Rounds:N0}"
                    : $"none, without noise"
            )
        );
        output.WriteLine(IRunPlan.Line("memory", $"about {Bytes.Show(Memory)}"));
        output.WriteLine(IRunPlan.Line("folder", $"{TextTable.Printable(Folder)}, about {Bytes.Show(FolderBytes)}"));
    }
}
