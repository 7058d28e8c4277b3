using System.Text.Json.Nodes;
using DemoFl.Learning;
using DemoFl.Ledger;
using DemoFl.Protocol;
using DemoFl.Reporting;

namespace DemoFl.Jobs;

/// <summary>Resource estimate for a ledger run, whose blocks store every party's gradient.</summary>
internal sealed record LedgerPlan(JobValues Job, LedgerTerms Terms, Dataset Examples, string Folder) : IRunPlan
{
    /// <summary>Typical encoded size of a value in a block.</summary>
    private const int NumberBytes = 5;

    private int Length => Terms.Length;

    public long FolderBytes => (long)Job.Rounds * Terms.DataHolders * Length * NumberBytes;

    public long Memory =>
        IRunPlan.RuntimeBytes + (2L * Examples.Count * Examples.Input.Length * sizeof(float)) + (3L * Job.Parties * Length * sizeof(long));

    public IEnumerable<Diagnostic> Diagnostics => LedgerWarnings.OfNoise(Job, Terms, Examples.Count / Terms.DataHolders);

    public static LedgerPlan Of(JobValues job, string folder)
    {
        var data = LedgerJob.Load(job);
        _ = LedgerJob.StopOf(job, () => data.Test);
        var holders = new LedgerKeys(job).LocalNames.Select(name => new LedgerHolder(name, []));
        var terms = LedgerJob.TermsOf(job, data.Train, [.. holders]);
        return new LedgerPlan(job, terms, data.Train, folder);
    }

    public JsonObject ToJson() =>
        new()
        {
            ["model"] = Terms.ModelSpec,
            ["parameters"] = Length,
            ["data"] = Job.Data,
            ["parties"] = Job.Parties,
            ["rounds"] = Job.Rounds,
            ["layout"] = "ledger",
            ["epsilon"] = Terms.SpentAfter(Job.Rounds),
            ["memoryBytes"] = Memory,
            ["folder"] = Folder,
            ["folderBytes"] = FolderBytes,
        };

    public void Write(TextWriter output)
    {
        output.WriteLine(IRunPlan.Line("model", $"{Terms.ModelSpec}, {Length:N0} parameters"));
        output.WriteLine(IRunPlan.Line("data", $"{TextTable.Printable(Job.Data)}, {Examples.Count:N0} examples"));
        string computing = Terms.ComputingNodes.IsEmpty ? "" : $" ({Terms.ComputingNodes.Length} without data)";
        output.WriteLine(IRunPlan.Line("parties", $"{Job.Parties:N0}{computing}, each of which sees what the others send"));
        string first = NumberText.Trimmed(Terms.EpsilonAt(1));
        string last = NumberText.Trimmed(Terms.EpsilonAt(Job.Rounds));
        string privacy = Terms.SpentAfter(Job.Rounds) is { } total
            ? $"epsilon {(first == last ? first : $"{first} down to {last}")} per block, {NumberText.Trimmed(total)} in all {Job.Rounds}"
            : "none, without noise";
        output.WriteLine(IRunPlan.Line("privacy", $"{privacy}"));
        output.WriteLine(IRunPlan.Line("memory", $"about {Bytes.Show(Memory)}"));
        output.WriteLine(IRunPlan.Line("folder", $"{TextTable.Printable(Folder)}, about {Bytes.Show(FolderBytes)}"));
    }
}
