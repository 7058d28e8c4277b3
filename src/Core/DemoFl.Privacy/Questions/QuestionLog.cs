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
    public static LoggedQuestion[] Read(string book)
    {
        List<LoggedQuestion> questions = [];
        foreach (var parts in Entries(PathOf(book), out _).GroupBy(entry => entry.Number))
        {
            var flags = parts.SelectMany(part => part.Flags).DistinctBy(flag => flag.Question);
            questions.Add(parts.First() with { Flags = [.. flags] });
        }

        return [.. questions];
    }

    /// <summary>Numbers, flags and durably appends a question; false if it is already there. The caller holds the log's lock.</summary>
    public static bool Append(string book, LoggedQuestion question)
    {
        var entries = Entries(PathOf(book), out int length);
        var parts = entries.FindAll(entry => IsSameQuestion(entry, question));
        var known = parts.SelectMany(part => part.Subsets).ToList();
        bool IsKnown(RowSetSketch set) => set.Rows == 0 || known.Exists(logged => set.DistanceBelow(1, logged) == 0);
        if (parts.Count > 0 && Array.TrueForAll(question.Subsets, IsKnown))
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
            var known = entries.Find(own => IsSameEntry(own, question));
            if (known is not null)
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

    private static bool IsSameQuestion(LoggedQuestion a, LoggedQuestion b) =>
        HaveSameRunAndText(a, b) && a.Level == b.Level && a.Sites.SequenceEqual(b.Sites);

    private static bool IsSameEntry(LoggedQuestion a, LoggedQuestion b) => HaveSameRunAndText(a, b) && a.Time == b.Time;

    private static bool HaveSameRunAndText(LoggedQuestion a, LoggedQuestion b) => a.Run == b.Run && a.Text == b.Text;

    private static List<LoggedQuestion> Entries(string path, out int length) =>
        JsonLines.Read(path, QuestionLogJson.Default.LoggedQuestion, out length);
}
