using System.Collections.Immutable;

namespace DemoFl.Privacy;

// Dry runs, and the entries of the protection levels. Refusals are BookRefusalExceptions.
public sealed partial class OwnerBook
{
    /// <summary>A log that has a key but records nothing, for a user who owns all parties' data.</summary>
    internal static OwnerBook Transient()
    {
        var empty = DisclosureLogFile.Create();
        return new OwnerBook("", empty.Key, empty);
    }

    /// <summary>Throws if the log is stale, or if <see cref="Enter"/> or <see cref="EnterNoised"/> would. Records nothing.</summary>
    internal void Check(ExactAnswers? answers, ulong? noisyQuestion = null)
    {
        var pages = Pages();
        _ = answers is null ? null : With(answers, pages.Answers);
        if (noisyQuestion is { } question)
        {
            RequireNoisyRoom(pages, question);
        }
    }

    /// <summary>Records the exact preparation of training.</summary>
    /// <param name="answers">The training rows.</param>
    /// <param name="isSample">Whether enough rows are held out to mask the difference from a query, which then stays unrestricted.</param>
    internal void EnterPreparation(ExactAnswers answers, bool isSample)
    {
        using var fileLock = Lock();
        var pages = Pages();
        var samples = With(answers, pages.Samples);
        if ((isSample ? samples : With(answers, pages.Answers)) is { } entries)
        {
            WriteNext(isSample ? pages with { Samples = entries } : pages with { Answers = entries });
        }
    }

    /// <summary>Whether each histogram may be exact: its column has answered with no other edges.</summary>
    /// <param name="histograms">The histograms.</param>
    /// <param name="records">Whether to record those that may.</param>
    internal bool[] Admit(ExactBins[] histograms, bool records)
    {
        using var fileLock = Lock();
        var pages = Pages();
        var known = pages.Bins.ToLookup(bins => bins.Column);
        bool[] admitted = Array.ConvertAll(histograms, bins => known[bins.Column].All(bins.Equals));
        if (records && Array.FindAll(histograms, bins => !known.Contains(bins.Column)) is { Length: > 0 } added)
        {
            WriteNext(pages with { Bins = [.. pages.Bins, .. added] });
        }

        return admitted;
    }

    /// <summary>Appends to the <see cref="QuestionLog"/>, and advances the signed head, so that a restored backup is noticed.</summary>
    internal void EnterQuestion(LoggedQuestion question)
    {
        using var fileLock = Lock();
        var pages = Pages();
        if (_transient is null && QuestionLog.Append(_path, question))
        {
            WriteNext(pages);
        }
    }

    /// <summary>Updates a file beside the log under its lock. A change advances the signed head, so that a rollback is noticed.</summary>
    /// <param name="update">Returns whether it has changed the file.</param>
    internal void UpdateBeside(Func<bool> update)
    {
        using var fileLock = Lock();
        var pages = Pages();
        if (update())
        {
            WriteNext(pages);
        }
    }

    /// <summary>Logs a filter of training. The same filter may be repeated after a few rows have changed, like any training.</summary>
    internal void EnterFilter(LoggedQuestion filter, bool refusesClose)
    {
        using var fileLock = Lock();
        var pages = Pages();
        if (refusesClose && QuestionLog.Read(_path).Any(earlier => earlier.Text != filter.Text && filter.Against(earlier) is not null))
        {
            throw new BookRefusalException(
                $"the filter differs from that of an earlier job in fewer than {filter.MinRows} of its rows; use the earlier filter, or "
                    + "have the owner set level audited"
            );
        }

        if (QuestionLog.Append(_path, filter))
        {
            WriteNext(pages);
        }
    }

    private static void RequireNoisyRoom(DisclosureLogFile pages, ulong question)
    {
        if (pages.Noised.Length >= MostNoised && !pages.Noised.Contains(question))
        {
            throw new BookRefusalException(
                $"its dataset has answered {MostNoised} distinct noisy queries, and more would average out the noise; "
                    + "repeat one of those queries, or ask at level dp or audited"
            );
        }
    }

    /// <summary>The entries with a new one; null if they already cover it.</summary>
    private ImmutableArray<ExactAnswers>? With(ExactAnswers answers, ImmutableArray<ExactAnswers> entries)
    {
        if (entries.Select(answers.RefusalAfter).FirstOrDefault(reason => reason is not null) is { } refusal)
        {
            throw new BookRefusalException($"{refusal} ({Name} is the disclosure log)");
        }

        if (entries.Any(answers.AreIn))
        {
            return null;
        }

        var kept = entries.RemoveAll(earlier => earlier.AreIn(answers));
        return kept.Length < MostAnswers
            ? kept.Add(answers)
            : throw new BookRefusalException(
                $"its dataset has answered exact sums of {MostAnswers} versions or column sets, which is the maximum; "
                    + "repeat one of those queries, or ask at level dp or audited"
            );
    }
}
