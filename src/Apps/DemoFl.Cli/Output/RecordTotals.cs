using DemoFl.Consent;

namespace DemoFl.Cli.Output;

/// <summary>What the lines of a record come to, in sentences.</summary>
internal static class RecordTotals
{
    public static IEnumerable<string> Of(IReadOnlyList<RecordLine> lines)
    {
        var vectors = lines.Where(l => l.Event == LogKind.Vector).ToArray();
        foreach (var (layout, what) in new[] { ("masked", "masked vectors"), ("rotating", "masked vectors"), ("plain", "unmasked updates") })
        {
            RecordLine[] sent = [.. vectors.Where(v => v.Text(LogField.Layout) == layout)];
            if (sent.Length > 0)
            {
                string to = layout == "rotating" ? Count(sent.Select(v => v.Text(LogField.To)).Distinct().Count(), "leader") : "the coordinator";
                yield return $"In {Rounds(sent)}, {Bytes.Show(sent.Sum(v => v.Count(LogField.Length)))} of {what} left this node to {to}.";
            }
        }

        if (vectors.Count(v => v.Text(LogField.Layout) == "ledger") is > 0 and var blocks)
        {
            yield return $"{Count(blocks, "unmasked gradient")} left this node to the other parties of a ledger.";
        }

        if (vectors.Length == 0)
        {
            yield return "No vector left this node.";
        }

        RecordLine[] sums = [.. lines.Where(l => l.Event == LogKind.Sum)];
        if (sums.Length > 0)
        {
            // A locked sum has attempt 0, and is no release.
            RecordLine[] releases = [.. sums.Where(s => s.Count(LogField.Attempt) > 0)];
            yield return $"As a leader it released the sum of others' masks in {Rounds(releases)}, "
                + $"{Bytes.Show(sums.Sum(s => s.Count(LogField.Length)))}.";
        }

        int declined = lines.Where(l => l.Event == LogKind.Declined).Select(l => l.Count(LogField.Round)).Distinct().Count();
        if (declined > 0)
        {
            yield return $"It declined {Count(declined, "round")}.";
        }

        if (lines.Sum(l => l.Count(LogField.Messages)) is > 0 and var messages)
        {
            yield return $"Total messages, including joins and acknowledgements: {messages:N0}, "
                + $"{Bytes.Show(lines.Sum(l => l.Count(LogField.Bytes)))}.";
        }

        if (lines.Sum(l => l.Count(LogField.Unrecorded)) is > 0 and var lost)
        {
            yield return $"{Count(lost, "log line")} could not be written; no key, announcement, vector or sum was sent meanwhile.";
        }
    }

    private static string Rounds(RecordLine[] lines) =>
        $"{Count(lines.Select(l => (l.Text(LogField.Run), l.Count(LogField.Round))).Distinct().Count(), "round")} of "
            + $"{Count(lines.Select(l => l.Text(LogField.Run)).Distinct().Count(), "run")}";

    private static string Count(long count, string what) => $"{count} {what}{(count == 1 ? "" : "s")}";
}
