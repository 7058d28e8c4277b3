using static DemoFl.Jobs.JobSetting;

namespace DemoFl.Jobs;

/// <summary>The time limits of elections and rounds.</summary>
internal static class DeadlineKeys
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1),
        Hour = TimeSpan.FromHours(1);

    public static readonly JobSetting<TimeSpan> Election = Duration(
            "election-window",
            "500ms",
            TimeSpan.Zero,
            5 * Second,
            "maximum random wait of a candidate in a leader election"
        ),
        Keys = Duration("key-deadline", "30s", Second, Hour, "time limit for key agreement after an election"),
        Upload = Duration("upload-deadline", "120s", Second, 24 * Hour, "time limit from the start of a round to the end of uploads"),
        Close = Duration("close-deadline", "30s", Second, Hour, "time limit from the end of uploads to the commit"),
        Cap = Duration(
            "deadline-cap",
            "6h",
            TimeSpan.Zero,
            24 * Hour,
            "longest wait for training and transfers, while deadlines follow progress and earlier rounds; 0s for fixed deadlines"
        );

    public static readonly KeyGroup Group = new("Deadlines", "operate/server.md#deadlines", [Election, Keys, Upload, Close, Cap])
    {
        Note =
            "A job that sets `upload-deadline` or `close-deadline` has fixed deadlines, unless it also sets `deadline-cap`. Under a cap, "
            + "those two are the shortest waits. For site functions, a fixed `upload-deadline` by default outlasts `call-deadline`.",
        Derive = DerivedDefaults,
        Rules = [new([Upload.Key, Cap.Key], "deadline-cap is 0s, or at least upload-deadline, whose default it lowers", Objection)],
    };

    private static bool IsCapTooShort(JobValues v) => v.DeadlineCap < v.UploadDeadline && v.Texts.ContainsKey(Cap.Key);

    private static string? Objection(JobValues v) =>
        IsCapTooShort(v)
            ? $"deadline-cap is {v.Texts[Cap.Key]}, below upload-deadline {v.Texts[Upload.Key]}. Raise it, or lower upload-deadline."
            : null;

    private static (string Key, string Text)[] DerivedDefaults(JobValues values)
    {
        if (values.IsGiven(Cap.Key))
        {
            return IsCapTooShort(values) ? [(Upload.Key, values.Texts[Cap.Key])] : [];
        }

        if (values.Task.HasServer && (values.IsGiven(Upload.Key) || values.IsGiven(Close.Key)))
        {
            bool waitsForCalls = values.Task.IsDriven && !values.IsGiven(Upload.Key);
            string? upload = waitsForCalls ? FunctionKeys.UploadDeadlineFor(values) : null;
            return upload is null ? [(Cap.Key, "0s")] : [(Cap.Key, "0s"), (Upload.Key, upload)];
        }

        return [];
    }
}
