using DemoFl.Coordinator.Calls;
using DemoFl.Coordinator.Storage;
using DemoFl.Learning;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Relay.Backups;

/// <summary>
/// All that a run goes on from, in memory or mapped: the whole records of its journal, what the last commit among them names, the best model, and beside them
/// the job and the report of whoever runs it. Checked as a resumed run is. Immutable.
/// </summary>
internal sealed class RunImage
{
    /// <summary>What <c>demofl</c> keeps in a run folder for people: taken along where it is there.</summary>
    /// <remarks>The record is read first: the results that it lists are final by then.</remarks>
    private static readonly string[] Papers = ["job.json", "begun-with.yaml", "report.json", "events.jsonl"];

    private RunImage(IReadOnlyList<ImageEntry> entries, IReadOnlyList<JournalRecord> records, RunProgress progress) =>
        (Entries, Records, Progress) = (entries, records, progress);

    /// <summary>The files by their names in a run folder, the journal first.</summary>
    public IReadOnlyList<ImageEntry> Entries { get; }

    public IReadOnlyList<JournalRecord> Records { get; }

    public RunProgress Progress { get; }

    /// <summary>
    /// Takes one of a run folder, whether or not a server has it; null when that server has committed meanwhile and removed what was to be read.
    /// </summary>
    /// <exception cref="InvalidDataException">The run is damaged; the message names the file.</exception>
    public static RunImage? TryTake(string folder)
    {
        // In the reverse of the order in which a server writes them: what an earlier one says, the journal knows.
        var papers = Papers.Where(p => File.Exists(Path.Combine(folder, p))).Select(p => Read(folder, p)).ToList();
        papers.AddRange(JobFolder.InputsIn(folder).Concat(JobFolder.ResultsIn(folder, null)).Where(IsPaper).Except(Papers).Select(p => Read(folder, p)));
        var best = File.Exists(Path.Combine(folder, RunFiles.Best)) ? Read(folder, RunFiles.Best) : null;
        var (records, journal) = Journal.Peek(Path.Combine(folder, RunFiles.Journal));
        var entries = new List<ImageEntry> { new(RunFiles.Journal, journal) };
        try
        {
            entries.AddRange(NamesOf(RunProgress.Replay(records, Path.Combine(folder, RunFiles.Journal)).LastCommit).Select(n => Read(folder, n)));
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            // Compares contents: after compaction, a newer journal can have the same number of records.
            return !Journal.Peek(Path.Combine(folder, RunFiles.Journal)).Whole.AsSpan().SequenceEqual(journal)
                ? null
                : throw Missing((e as FileNotFoundException)?.FileName ?? folder, e);
        }

        if (JobImage.RecordIn(papers) is { IsDriven: true })
        {
            ulong last = RunProgress.Replay(records, folder).LastCommit?.Round ?? 0;
            entries.AddRange(StoredCall.NamesIn(folder, before: last).Select(name => Read(folder, name)));
        }

        var run = RunProgress.Replay(records, folder).Run;
        entries.AddRange(best is not null && RunOf(best, Path.Combine(folder, best.Name)) == $"{run}" ? [best] : []);
        return Of([.. entries, .. papers, .. AuditImage.Take(folder)], name => Path.Combine(folder, name));
    }

    /// <summary>Checks that the files belong together and are whole.</summary>
    /// <param name="entries">The files.</param>
    /// <param name="placeOf">How a message names one of them.</param>
    /// <exception cref="InvalidDataException">They are not; the message names the file.</exception>
    public static RunImage Of(IReadOnlyList<ImageEntry> entries, Func<string, string> placeOf)
    {
        string place = placeOf(RunFiles.Journal);
        var journal = Find(entries, RunFiles.Journal) ?? throw new InvalidDataException($"{place} is missing.");
        var (records, end) = JournalFrames.Parse(journal.Content.ToArray(), place);
        if (end != journal.Content.Length)
        {
            throw new InvalidDataException($"{place} is damaged at byte {end}.");
        }

        if (entries.GroupBy(e => e.Name).FirstOrDefault(g => g.Count() > 1) is { Key: var twice })
        {
            throw new InvalidDataException($"{placeOf(twice)} is there twice.");
        }

        var progress = RunProgress.Replay(records, place);
        string[] named = [.. NamesOf(progress.LastCommit)];
        foreach (string name in named)
        {
            var hash = name == named[0] ? progress.ModelHash : Field.Hash(progress.LastCommit!.MomentsHash, "moments_hash");
            var entry = Find(entries, name) ?? throw Missing(placeOf(name));
            RequireHash(entry, hash, placeOf(name));
        }

        // A driven job's earlier answers are checked against their hashes whenever a driver reads them.
        bool IsAnswer(string name) => JobFolder.IsCheckpoint(name) && JobImage.RecordIn(entries) is { IsDriven: true };
        foreach (var entry in entries.Where(
            e => e.Name != RunFiles.Journal && !named.Contains(e.Name) && !IsPaper(e.Name) && !IsAnswer(e.Name)))
        {
            if (entry.Name != RunFiles.Best || RunOf(entry, placeOf(entry.Name)) != $"{progress.Run}")
            {
                throw new InvalidDataException($"{placeOf(entry.Name)} does not belong to this run.");
            }
        }

        return new RunImage(entries, records, progress);
    }

    /// <summary>Whether the file is stored as it is, without a check against the journal.</summary>
    private static bool IsPaper(string name) =>
        Papers.Contains(name) || AuditImage.Names.Contains(name)
        || (JobFolder.IsValidName(name) && !JobFolder.IsCheckpoint(name) && name != RunFiles.Best);

    private static ImageEntry? Find(IReadOnlyList<ImageEntry> entries, string name) => entries.FirstOrDefault(e => e.Name == name);

    private static InvalidDataException Missing(string place, Exception? inner = null) =>
        new($"{place} is missing, and the journal has it as committed.", inner);

    /// <summary>The checkpoint of a commit and, with a server optimiser, its state: under the names that a server gives them, whatever the record says.</summary>
    private static IEnumerable<string> NamesOf(RoundCommittedRecord? commit)
    {
        if (commit is not null)
        {
            string name = CheckpointSeries.NameOf(
                commit.Round, commit.Checkpoint.EndsWith(CheckpointSeries.States, StringComparison.Ordinal) ? CheckpointSeries.States : CheckpointSeries.Tensors);
            yield return $"{RunFiles.Checkpoints}/{name}";
            if (commit.Moments.Length > 0)
            {
                yield return $"{RunFiles.Moments}/{name}";
            }
        }
    }

    private static void RequireHash(ImageEntry entry, Hash256 expected, string place)
    {
        var content = entry.Name.EndsWith(CheckpointSeries.States, StringComparison.Ordinal)
            ? entry.Content
            : CheckpointFile.Load(entry.Content, place).Values;
        if (content.Hash != expected)
        {
            throw new InvalidDataException($"{place} is not what the journal committed.");
        }
    }

    private static string? RunOf(ImageEntry best, string place) =>
        CheckpointFile.Load(best.Content, place).Metadata.GetValueOrDefault("run");

    public static ImageEntry Read(string folder, string name) => new(name, Blob.OfFile(Path.Combine(folder, name)));
}
