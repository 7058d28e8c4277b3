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

    private readonly LedgerFolder _ledger = LedgerIn(options.Folder);

    public static LedgerFolder LedgerIn(string folder) => new(Path.Combine(folder, FolderName));

    /// <summary>The job with the adaptive step's defaults, unless the run folder has a ledger with another step.</summary>
    /// <exception cref="InvalidDataException">The stored terms are damaged.</exception>
    public static JobValues WithStep(JobValues job, string folder)
    {
        var ledger = LedgerIn(folder);
        var stored = ledger.Exists ? ledger.States().First().Terms : null;
        return stored is { IsAdaptive: false } ? job : new LedgerKeys(job).WithAdaptiveDefaults(stored);
    }

    /// <summary>Runs until the last round or until stopped.</summary>
    /// <exception cref="InvalidDataException">The data or the existing blocks are invalid.</exception>
    public async Task<int> ExecuteAsync(string? report, CancellationToken cancellation)
    {
        var data = LedgerJob.Load(job);
        string[] names = new LedgerKeys(job).LocalNames;
        var stop = LedgerJob.StopOf(job, () => data.Test);
        Directory.CreateDirectory(options.Folder);
        using var held = new FileStream(
            Path.Combine(options.Folder, "journal.lock"),
            FileMode.OpenOrCreate,
            FileAccess.ReadWrite,
            FileShare.None,
            1,
            FileOptions.DeleteOnClose
        );
        var keys = Array.ConvertAll(names, KeyOf);
        try
        {
            var listed = names.Zip(keys, (name, key) => new LedgerHolder(name, [.. key.PublicKey.Span]));
            var terms = LedgerJob.TermsOf(job, data.Train, [.. listed]);
            var parts = Partitioner.Split(data.Train, job.Partition, terms.DataHolders, job.Seed);
            var holders = new Holder[keys.Length];
            for (int party = 0; party < keys.Length; party++)
            {
                var examples = data.Train.Subset(terms.HasData(party) ? parts[party] : []);
                holders[party] = HolderOf(party, keys[party], examples);
            }

            var start = options.Resume ? Resumed(terms) : Begun(terms);
            terms = start.State.Terms;
            var lines = new LedgerLines(output, json, data.Test);
            var model = LedgerModel.For(terms, LedgerJob.TaskOf(job), data.Train);
            using var recorder = new LedgerRecorder(options.Folder, terms, model, keys[job.Garbage % keys.Length], lines);
            RequireBlocks(start.State, recorder.Height);
            lines.Warn(LedgerWarnings.OfNoise(job, terms, data.Train.Count / terms.DataHolders));
            var unfinished = new UnfinishedLedger(job.Rounds);
            unfinished.Write(options.Folder);
            var running = LocalLedger.RunAsync(stop, start, holders, job.Rounds, new Keeper(_ledger, recorder), cancellation);
            await unfinished.RecordFailureAsync(options.Folder, running);
            var state = await running;
            string exported = recorder.Export(state);
            string? stopped = stop?.ReasonAt(state);
            if (stopped is null && state.Height >= job.Rounds)
            {
                lines.Warn(LedgerWarnings.OfResult(job, _ledger, state, data.Train, arePooled: true));
                lines.Warn(LedgerWarnings.OfOverfitting(state, data));
                DiagnosticSink.Report(LedgerWarnings.OfNoisyResult(job, _ledger, state, data.Train, arePooled: true));
            }

            return End(state, stopped, exported, lines, report ?? Path.Combine(options.Folder, "report.json"));
        }
        finally
        {
            Array.ForEach(keys, key => key.Dispose());
        }
    }

    private IdentityKey KeyOf(string name)
    {
        string folder = Path.Combine(options.Folder, "keys");
        Directory.CreateDirectory(folder);
        return IdentityKey.LoadOrCreate(Path.Combine(folder, $"{name}.key"));
    }

    private LedgerStart Begun(LedgerTerms terms)
    {
        JobRecord.Write(options.Folder, job);
        return _ledger.Begin(terms);
    }

    private LedgerStart Resumed(LedgerTerms terms)
    {
        var start = _ledger.Open();
        if (start.State.Terms.Hash != EarlierRuns.TermsFor(_ledger, job, terms).Hash)
        {
            throw LedgerRecorder.Changed(options.Folder);
        }

        return start;
    }

    /// <summary>Blocks that replace lost ones draw new noise, so the ledger would state less epsilon than it has spent.</summary>
    private void RequireBlocks(LedgerState last, long signed)
    {
        // A crash during a reorganisation leaves the signed block among the orphans.
        if (signed <= last.Height || _ledger.Forks().Contains(signed))
        {
            return;
        }

        string missing = $"blocks {last.Height + 1} to {signed} are missing";
        if (last.Terms.SpentAfter(signed) is not null)
        {
            throw new InvalidDataException(
                $"{options.Folder}: {missing}, and new ones would spend their epsilon again. Restore the blocks from a copy."
            );
        }

        DiagnosticSink.Report(LedgerCodes.BlocksMissing.Of($"{missing}, and are written again."));
    }

    private Holder HolderOf(int index, IdentityKey key, Dataset examples)
    {
        if (index < job.Garbage)
        {
            return new GarbageHolder(index, key, examples);
        }

        if (index >= job.Parties - job.Liars)
        {
            return new LyingHolder(index, key, examples);
        }

        return new Holder(index, key, examples);
    }

    private int End(LedgerState state, string? stopped, string model, LedgerLines lines, string report)
    {
        bool isDone = stopped is not null || state.Height >= job.Rounds;
        if (isDone)
        {
            UnfinishedLedger.Remove(options.Folder);
        }

        var facts = new JsonObject
        {
            ["job"] = new JsonObject(job.Texts.Select(j => KeyValuePair.Create(j.Key, (JsonNode?)j.Value))),
            ["succeeded"] = isDone,
            ["reason"] = stopped ?? (isDone ? "all rounds are done" : "interrupted"),
            ["checkpoint"] = model,
            ["blocks"] = state.Height,
            ["refusedBlocks"] = lines.Refused,
            ["error"] = lines.ErrorOf(state),
            ["epsilonSpent"] = state.Spent,
        };
        DiagnosticJson.AddTo(facts, job.Task.Diagnostics(job).Concat(lines.Diagnostics));
        File.WriteAllText(report, facts.ToJsonString(JsonOutput.Indented) + "\n");
        if (!json)
        {
            string summary;
            if (stopped is not null)
            {
                summary = $"Stopped at block {state.Height}: {stopped}. Model: {model}";
            }
            else if (isDone)
            {
                summary = $"All rounds are done. Model: {model}";
            }
            else
            {
                summary = $"Interrupted. Resume with: {Output.ProgramName.Current} run ... --folder {options.Folder} --resume";
            }

            output.WriteLine(summary);
            output.WriteLine($"Recompute every block and see the tally with: {Output.ProgramName.Current} ledger verify {options.Folder}");
        }

        return isDone ? ExitCode.Success : ExitCode.Interrupted;
    }

    /// <summary>Persists each block before reporting it.</summary>
    private sealed class Keeper(LedgerFolder ledger, ILedgerObserver next) : ILedgerObserver
    {
        public void On(LedgerEvent happened)
        {
            if (happened is LedgerEvent.Added added)
            {
                ledger.Add(added.Block);
            }

            next.On(happened);
        }
    }
}
