using System.Collections.Immutable;
using System.Text;
using DemoFl.Storage;

namespace DemoFl.Privacy;

// Dry runs, and the entries of the protection levels. Refusals are BookRefusalExceptions.
internal sealed partial class OwnerBook
{
    /// <summary>A log that has a key but records nothing, for a user who owns all parties' data.</summary>
    internal static OwnerBook Transient()
    {
        var empty = DisclosureLogFile.Create();
        return new OwnerBook("", empty.Key, empty);
    }

    /// <summary>Throws if the log is stale, or if it would refuse these entries. Records nothing.</summary>
    internal void Check(ExactAnswers? answers, ulong? noisyQuestion = null)
    {
        var log = LoadUsable();
        _ = answers is null ? null : With(answers, log.Answers);
        if (noisyQuestion is { } question)
        {
            RequireNoisyRoom(log, question);
        }
    }

    /// <summary>The rule about earlier answers that these entries would break, or null. Throws if the log is stale.</summary>
    internal string? ObjectionTo(ExactAnswers answers, ulong? noisyQuestion)
    {
        _ = LoadUsable();
        try
        {
            Check(answers, noisyQuestion);
            return null;
        }
        catch (BookRefusalException refusal)
        {
            return refusal.Message;
        }
    }

    /// <summary>The file with the definitions of the weight vectors that exact answers have used, one question a line.</summary>
    internal static string WeightsPathOf(string book) => $"{book}.weights";

    private string[] ReadWeights() =>
        _transient is null ? Encoding.UTF8.GetString(SharedLogs.ReadLines(WeightsPathOf(_path)).Span).Split('\n')[..^1] : [];

    /// <summary>Adds a line unless it is there; false if others were added since the caller read this many.</summary>
    internal bool TryEnterWeights(string line, int known)
    {
        using var fileLock = Lock();
        string[] lines = ReadWeights();
        if (_transient is null && lines.Length == known && !lines.Contains(line))
        {
            byte[] text = Encoding.UTF8.GetBytes(string.Concat(lines.Append(line).Select(entry => $"{entry}\n")));
            DurableFile.Write(WeightsPathOf(_path), file => file.Write(text), UnixFileMode.UserRead | UnixFileMode.UserWrite);
            SharedLogs.Remember(WeightsPathOf(_path), text);
        }

        return lines.Length == known;
    }

    /// <summary>Records the exact preparation of training.</summary>
    /// <param name="answers">The training rows.</param>
    /// <param name="isSample">Whether enough rows are held out to mask the difference from a query, which then stays unrestricted.</param>
    internal void EnterPreparation(ExactAnswers answers, bool isSample)
    {
        using var fileLock = Lock();
        var log = LoadUsable();
        var samples = With(answers, log.Samples);
        if ((isSample ? samples : With(answers, log.Answers)) is { } entries)
        {
            WriteNext(isSample ? log with { Samples = entries } : log with { Answers = entries });
        }
    }

    /// <summary>Whether each histogram may be exact: its column has answered with no other edges. Records those that may.</summary>
    /// <param name="histograms">The histograms.</param>
    internal bool[] Admit(ExactBins[] histograms)
    {
        using var fileLock = Lock();
        var log = LoadUsable();
        var known = log.Bins.ToLookup(bins => bins.Column);
        bool[] admitted = Array.ConvertAll(histograms, bins => known[bins.Column].All(bins.Equals));
        if (Array.FindAll(histograms, bins => !known.Contains(bins.Column)) is { Length: > 0 } added)
        {
            WriteNext(log with { Bins = [.. log.Bins, .. added] });
        }

        return admitted;
    }

    /// <summary>Appends to the <see cref="QuestionLog"/>, and advances the signed head, so that a restored backup is noticed.</summary>
    internal void EnterQuestion(LoggedQuestion question)
    {
        using var fileLock = Lock();
        var log = LoadUsable();
        if (_transient is null && QuestionLog.Append(_path, question))
        {
            WriteNext(log);
        }

        HasEntered = true;
    }

    /// <summary>Updates a file beside the log under its lock. A change advances the signed head, so that a rollback is noticed.</summary>
    /// <param name="update">Returns whether it has changed the file.</param>
    internal void UpdateBeside(Func<bool> update)
    {
        using var fileLock = Lock();
        var log = LoadUsable();
        if (update())
        {
            WriteNext(log);
        }
    }

    /// <summary>Logs a filter of training. The same filter may be repeated after a few rows have changed, like any training.</summary>
    internal void EnterFilter(LoggedQuestion filter, bool refusesClose)
    {
        using var fileLock = Lock();
        var log = LoadUsable();
        if (refusesClose && QuestionLog.Read(_path).Any(earlier => earlier.Text != filter.Text && filter.Against(earlier) is not null))
        {
            throw new BookRefusalException(
                $"the filter differs from that of an earlier job in fewer than {filter.MinRows} of its rows; use the earlier filter, or "
                    + "have the owner set level audited and train outside a project"
            );
        }

        if (QuestionLog.Append(_path, filter))
        {
            WriteNext(log);
        }
    }

    private static void RequireNoisyRoom(DisclosureLogFile log, ulong question)
    {
        if (log.Noised.Length >= MostNoised && !log.Noised.Contains(question))
        {
            throw new BookRefusalException(
                $"its dataset has answered {MostNoised} distinct noisy queries, and more would average out the noise; "
                    + "repeat one of those queries, or ask at level dp or audited"
            );
        }
    }

    /// <summary>An answer that an entry covers adds nothing, even if an approved one is close to it.</summary>
    private string? RefusalOf(ExactAnswers answers, ImmutableArray<ExactAnswers> entries)
    {
        if (RefusesGroup(answers, entries))
        {
            return ExactAnswers.OtherGroup;
        }

        return entries.Any(answers.AreIn) ? null : entries.Select(answers.RefusalAfter).FirstOrDefault(reason => reason is not null);
    }

    /// <summary>The entries with a new one; null if they already cover it.</summary>
    private ImmutableArray<ExactAnswers>? With(ExactAnswers answers, ImmutableArray<ExactAnswers> entries, bool isApproved = false)
    {
        if (!isApproved && RefusalOf(answers, entries) is { } refusal)
        {
            throw new BookRefusalException(refusal);
        }

        // An entry from before the table's persons were known has no sketches by person, which later answers are compared with.
        bool isFull = entries.Length >= MostAnswers;
        if (entries.Any(earlier => answers.AreIn(earlier) && (isFull || answers.Columns.Keys.All(earlier.Columns.ContainsKey))))
        {
            return null;
        }

        var kept = entries.RemoveAll(earlier => earlier.AreIn(answers));
        return kept.Length < MostAnswers || isApproved
            ? kept.Add(answers)
            : throw new BookRefusalException(
                $"its dataset has answered exact sums of {MostAnswers} versions or column sets, which is the maximum; "
                    + "repeat one of those queries, or ask at level dp or audited"
            );
    }
}
