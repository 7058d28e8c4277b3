using System.Text.Json;

namespace DemoFl.Privacy;

/// <summary>
/// The questions that a dataset has answered exactly, as JSON lines beside its disclosure log. It is a file of its own because it grows
/// without limit, while the disclosure log is read in every round.
/// </summary>
internal static class QuestionLog
{
    public static string PathOf(string book) => $"{book}.questions";

    /// <summary>The questions, oldest first, each with all its flags.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static LoggedQuestion[] Read(string book) =>
        [
            .. Entries(PathOf(book), out _)
                .GroupBy(entry => entry.Number)
                .Select(parts => parts.First() with { Flags = [.. parts.SelectMany(p => p.Flags).DistinctBy(flag => flag.Question)] }),
        ];

    /// <summary>Numbers, flags and durably appends a question; false if it is already there. The caller holds the log's lock.</summary>
    public static bool Append(string book, LoggedQuestion question)
    {
        var entries = Entries(PathOf(book), out int length);
        var parts = entries.FindAll(e =>
            (e.Run, e.Text, e.Level) == (question.Run, question.Text, question.Level) && e.Sites.SequenceEqual(question.Sites)
        );
        var known = parts.SelectMany(part => part.Subsets).ToList();
        if (parts.Count > 0 && Array.TrueForAll(question.Subsets, set => set.Rows == 0 || known.Exists(k => set.DistanceBelow(1, k) == 0)))
        {
            return false;
        }

        int number = parts.Count > 0 ? parts[0].Number : entries.Select(e => e.Number).DefaultIfEmpty().Max() + 1;
        question = question with { Number = number, Time = TimeProvider.System.GetUtcNow() };
        question = question with { Flags = [.. entries.Append(question).Select(question.Against).OfType<DifferencingFlag>()] };
        JsonLines.Append(PathOf(book), length, JsonSerializer.SerializeToUtf8Bytes(question, QuestionLogJson.Default.LoggedQuestion));
        return true;
    }

    /// <summary>Appends the questions of another log that this one lacks, under new numbers. The caller holds the heir's lock.</summary>
    public static void Inherit(string earlier, string heir)
    {
        var entries = Entries(PathOf(heir), out int length);
        var numbers = new Dictionary<int, int>();
        int last = entries.Select(entry => entry.Number).DefaultIfEmpty().Max();
        foreach (var question in Entries(PathOf(earlier), out _))
        {
            if (entries.Find(own => (own.Run, own.Text, own.Time) == (question.Run, question.Text, question.Time)) is { } known)
            {
                numbers[question.Number] = known.Number;
                continue;
            }

            last += numbers.TryAdd(question.Number, last + 1) ? 1 : 0;
            var renumbered = question with
            {
                Number = numbers[question.Number],
                Flags = [.. question.Flags.Select(flag => flag with { Question = numbers.GetValueOrDefault(flag.Question) })],
            };
            byte[] line = JsonSerializer.SerializeToUtf8Bytes(renumbered, QuestionLogJson.Default.LoggedQuestion);
            JsonLines.Append(PathOf(heir), length, line);
            length += line.Length + 1;
        }
    }

    private static List<LoggedQuestion> Entries(string path, out int length) =>
        JsonLines.Read(path, QuestionLogJson.Default.LoggedQuestion, out length);
}
