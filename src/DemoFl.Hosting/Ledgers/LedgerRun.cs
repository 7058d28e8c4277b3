using System.Globalization;
using System.Text.Json.Nodes;
using DemoFl.Hosting.Runs;
using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Ledger;

namespace DemoFl.Hosting.Ledgers;

/// <summary>Runs a ledger job with all parties in this process. Blocks are stored in the run folder for anyone to verify.</summary>
internal sealed class LedgerRun(JobValues job, RunOptions options, TextWriter output, bool json)
{
    /// <summary>The subfolder of a run folder that holds the blocks.</summary>
    public const string FolderName = "ledger";

    private readonly LedgerFolder _ledger = new(Path.Combine(options.Folder, FolderName));

    /// <summary>Runs until the last round or until stopped.</summary>
    /// <exception cref="InvalidDataException">The data or the existing blocks are invalid.</exception>
    public async Task<int> ExecuteAsync(string? report, CancellationToken cancellation)
    {
        var data = LedgerJob.Load(job);
        Directory.CreateDirectory(options.Folder);
        using var held = new FileStream(
            Path.Combine(options.Folder, "journal.lock"),
            FileMode.OpenOrCreate,
            FileAccess.ReadWrite,
            FileShare.None,
            1,
            FileOptions.DeleteOnClose
        );
        var keys = Enumerable.Range(1, job.Parties).Select(KeyOf).ToArray();
        try
        {
            var terms = LedgerJob.TermsOf(
                job,
                data.Train,
                [.. keys.Select((key, i) => new LedgerHolder(NameOf(i + 1), [.. key.PublicKey.Span]))]
            );
            var start = options.Resume ? Resumed(terms) : Begun(terms);
            var lines = new LedgerLines(output, json, data.Test);
            Holder[] holders =
            [
                .. Partitioner
                    .Split(data.Train, job.Partition, job.Parties, job.Seed)
                    .Select((rows, i) => HolderOf(i, keys[i], data.Train.Subset(rows))),
            ];
            var state = await LedgerFailure.ExplainAsync(
                LocalLedger.RunAsync(start, holders, job.Rounds, new Keeper(_ledger, lines), cancellation)
            );
            return End(state, lines, report ?? Path.Combine(options.Folder, "report.json"));
        }
        finally
        {
            Array.ForEach(keys, key => key.Dispose());
        }
    }

    private static string NameOf(int holder) => string.Create(CultureInfo.InvariantCulture, $"holder-{holder:D3}");

    private IdentityKey KeyOf(int holder)
    {
        string folder = Path.Combine(options.Folder, "keys");
        Directory.CreateDirectory(folder);
        return IdentityKey.LoadOrCreate(Path.Combine(folder, $"{NameOf(holder)}.key"));
    }

    private LedgerStart Begun(LedgerTerms terms)
    {
        JobRecord.Write(options.Folder, job);
        return _ledger.Begin(terms);
    }

    private LedgerStart Resumed(LedgerTerms terms)
    {
        var start = _ledger.Open();
        return start.State.Terms.Hash == terms.Hash
            ? start
            : throw new InvalidDataException(
                $"{options.Folder} has a ledger with different parameters: its data or keys have changed. Put them back, or start another run."
            );
    }

    private Holder HolderOf(int index, IdentityKey key, Dataset examples) =>
        index < job.Garbage ? new GarbageHolder(index, key, examples)
        : index >= job.Parties - job.Liars ? new LyingHolder(index, key, examples)
        : new Holder(index, key, examples);

    private int End(LedgerState state, LedgerLines lines, string report)
    {
        string model = LedgerModel.Write(options.Folder, state, LedgerJob.TaskOf(job));
        bool isDone = state.Height >= job.Rounds;
        var facts = new JsonObject
        {
            ["job"] = new JsonObject(job.Texts.Select(j => KeyValuePair.Create(j.Key, (JsonNode?)j.Value))),
            ["succeeded"] = isDone,
            ["reason"] = isDone ? "all rounds are done" : "interrupted",
            ["checkpoint"] = model,
            ["blocks"] = state.Height,
            ["refusedBlocks"] = lines.Refused,
            ["error"] = lines.ErrorOf(state),
            ["epsilonSpent"] = state.Spent,
        };
        File.WriteAllText(report, facts.ToJsonString(JsonOutput.Indented) + "\n");
        if (!json)
        {
            output.WriteLine(
                isDone
                    ? $"All rounds are done. Model: {model}"
                    : $"Interrupted. Resume with: {Output.ProgramName.Current} run ... --folder {options.Folder} --resume"
            );
            output.WriteLine($"Recompute every block with: {Output.ProgramName.Current} ledger verify {options.Folder}");
        }

        return isDone ? ExitCode.Success : ExitCode.Interrupted;
    }

    /// <summary>Persists each block before reporting it.</summary>
    private sealed class Keeper(LedgerFolder ledger, LedgerLines lines) : ILedgerObserver
    {
        public void On(LedgerEvent happened)
        {
            if (happened is LedgerEvent.Added added)
            {
                ledger.Add(added.Block);
            }

            lines.On(happened);
        }
    }
}
