namespace DemoFl.Measurements.Figures.Elections;

/// <summary>The numbers on the page.</summary>
internal static class ElectionTables
{
    public static string Of(ElectionRecord record)
    {
        var death = new MarkdownTable("institutions", "coordinator elected", "leaders seated", "round open", "cores in use");
        var start = new MarkdownTable("institutions", "all listen", "coordinator elected", "leaders seated", "round open", "cores in use");
        var words = new MarkdownTable(
            "institutions", "recommendations", "votes", "consensus", "notices", "**messages**", "for each institution", "**bytes**", "for each institution");
        foreach (var point in record.Points.Where(p => p.Institutions is 3 or 7 or 15 or 31))
        {
            string institutions = $"{point.Institutions}";
            death.Add([institutions, .. Cells(point.Death)]);
            start.Add([institutions, Spread(point.Listening), .. Cells(point.Start)]);
            double messages = Quantile.Median(point.Messages());
            double bytes = Quantile.Median(point.Bytes());
            words.Add(
            [
                institutions, .. Enum.GetValues<ElectionWord>().Select(w => $"{Quantile.Median(point.Words[w].Messages.Select(m => (double)m)):N0}"),
                $"**{messages:N0}**", $"{messages / point.Institutions:N0}", $"**{bytes:N0}**", $"{bytes / point.Institutions:N0}",
            ]);
        }

        return $"""
            Seconds from the death of the coordinating institution; median of {record.Points.Max(p => p.Listening.Count)} runs (least to most):

            {death}
            Seconds from the start of all:

            {start}
            Messages and bytes of the first election of leaders, medians:

            {words}
            Heartbeat {record.HeartbeatMs} ms, {record.MissedBeats} may be missed, election window {record.WindowMs} ms, {record.Leaders} leaders.
            """;
    }

    private static IEnumerable<string> Cells(Takeovers takeovers) =>
        new[] { takeovers.Coordinator, takeovers.Leaders, takeovers.Round, takeovers.Cores }.Select(t => t.Count == 0 ? "-" : Spread(t));

    /// <summary>The median, and the least and the most in brackets.</summary>
    private static string Spread(IReadOnlyCollection<double> values) => $"{Quantile.Median(values):0.0} ({values.Min():0.0} to {values.Max():0.0})";
}
