using System.Globalization;
using DemoFl.V1;
using Google.Protobuf;

namespace DemoFl.Cli.Commands.Job;

/// <summary>A job for people and for programs. A server's words do not steer a terminal.</summary>
internal static class JobText
{
    private static readonly JsonFormatter Formatter = new(JsonFormatter.Settings.Default.WithFormatDefaultValues(true));

    public static string JsonOf(JobEntry job) => Formatter.Format(job);

    /// <summary>To the queue, a job that has the turn is running even while it waits for its sites.</summary>
    public static string StateOf(JobEntry job) =>
        job is { State: JobState.Running, Waiting: not "" } ? "waiting" : job.State.ToString().ToLowerInvariant();

    /// <summary>Why the job ended, or why it waits.</summary>
    public static string ReasonOf(JobEntry job) => job.Reason.Length > 0 ? job.Reason : job.Waiting;

    /// <summary>The server's time in UTC; a dash for what has not happened.</summary>
    public static string Time(long unixMs) =>
        unixMs == 0 ? "-" : DateTimeOffset.FromUnixTimeMilliseconds(unixMs).UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    public static string Of(JobEntry job) => $"""
        job        {job.Number}, {TextTable.Printable(job.Name)}
        state      {StateOf(job)}{(ReasonOf(job) is { Length: > 0 } reason ? $": {TextTable.Printable(reason)}" : "")}
        author     {(job.Author.Length > 0 ? TextTable.Printable(job.Author) : "-")}
        submitted  {Time(job.SubmittedUnixMs)}
        ended      {Time(job.EndedUnixMs)}
        folder     {TextTable.Printable(job.Folder)} (on the server)
        settings
        {string.Join(Environment.NewLine, job.Settings.OrderBy(s => s.Key, StringComparer.Ordinal).Select(s => $"  {TextTable.Printable(s.Key)}: {TextTable.Printable(s.Value)}"))}
        """;
}
