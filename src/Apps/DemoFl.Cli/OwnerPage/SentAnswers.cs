using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Learning;

namespace DemoFl.Cli.OwnerPage;

/// <summary>The answers of one kind that have left the site in one run.</summary>
/// <param name="Run">The run id; empty for a ledger.</param>
/// <param name="Kind">The kind in words, such as "Training".</param>
/// <param name="Form">The form in which they have reached their readers, in words.</param>
/// <param name="Count">Their number.</param>
/// <param name="Size">Their total size in bytes.</param>
/// <param name="Time">The time of the last one.</param>
internal sealed record SentAnswers(string Run, string Kind, string Form, long Count, long Size, DateTimeOffset Time)
{
    /// <summary>The answer that a line of the node log records.</summary>
    public static SentAnswers Of(RecordLine line) =>
        new(line.Text(LogField.Run), KindOf(line), FormOf(line), Count: 1, line.Count(LogField.Length), line.At);

    /// <summary>Adds up the answers of the same run and kind, in the order of their first.</summary>
    public static IEnumerable<SentAnswers> Total(IEnumerable<SentAnswers> answers) =>
        from sent in answers
        group sent by (sent.Run, sent.Kind, sent.Form) into alike
        select alike.MaxBy(sent => sent.Time)! with
        {
            Count = alike.Sum(sent => sent.Count),
            Size = alike.Sum(sent => sent.Size),
        };

    public string Describe() => $"{Kind}: {Count:N0} {(Count == 1 ? "answer" : "answers")} {Form}, {Bytes.Show(Size)}";

    private static string FormOf(RecordLine line)
    {
        if (line.Text(LogField.Layout) is "plain" or "ledger")
        {
            return "without a mask";
        }

        if (!Enum.TryParse(line.Text(LogField.Form), ignoreCase: true, out AnswerForm form) && line.Text(LogField.Task) is not "")
        {
            return "in a form that the log does not have";
        }

        return form switch
        {
            AnswerForm.Table => "with a table of your site's own, which the analyst reads",
            AnswerForm.Figures => "with your site's own figures and its name",
            AnswerForm.Consent => "with your decision on your own figures, and no data",
            _ => "hidden in a sum",
        };
    }

    private static string KindOf(RecordLine line) =>
        (line.Text(LogField.Task), line.Text(LogField.Purpose)) switch
        {
            ("", "calibration") => "Magnitudes of the update, for calibration",
            ("", "evaluation") => "Validation metrics",
            ("", _) => "Training",
            (RollCall.Subject, _) => "Roll call, without data",
            var (task, _) => Declarations.Find(task)?.Title ?? RequestWords.Plain(task),
        };
}

/// <summary>A job as its server described it when the node joined. A stored line may have only the run.</summary>
/// <param name="Run">The run id.</param>
/// <param name="Number">The number in a service's queue; 0 elsewhere.</param>
/// <param name="Name">The job's name, or empty.</param>
/// <param name="Author">The analyst, or empty.</param>
internal sealed record JoinedJob(string Run, long Number = 0, string Name = "", string Author = "")
{
    public static JoinedJob Of(RecordLine line) =>
        new(line.Text(LogField.Run), line.Count(LogField.Job), line.Text(LogField.JobName), line.Text(LogField.Author));

    /// <summary>The job with all of its answers.</summary>
    public PanelEntry EntryOf(IEnumerable<SentAnswers> answers)
    {
        SentAnswers[] kinds = [.. SentAnswers.Total(answers)];
        string job = Number > 0 ? $"Job {Number}" : "A job without a recorded number";
        string title = Name is "" ? job : $"{job}: {Name}";
        string analyst = Author is "" ? "The analyst is not stated." : $"The analyst is {Author}.";
        string origin = Run is "" ? analyst : $"{analyst} Run {Run}.";
        return new PanelEntry(RequestWords.Plain(title), [RequestWords.Plain(origin), .. kinds.Select(kind => kind.Describe())])
        {
            Time = kinds.Max(kind => kind.Time),
        };
    }
}
