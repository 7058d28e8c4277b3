namespace DemoFl.Relay.Tests.Sessions;

public sealed class NodeReportTests
{
    [Theory]
    [InlineData("trial", 65, 0)]
    [InlineData("trial", 0, 257)]
    [InlineData("<b>trial", 1, 0)]
    public void Checked_BeyondABound_IsRejected(string dataset, int datasets, int holds)
    {
        var report = new V1.NodeReport
        {
            Datasets = { Enumerable.Repeat(dataset, datasets) },
            Holds = { Enumerable.Repeat(new V1.JobHold(), holds) },
        };
        Assert.Throws<WireFormatException>(() => NodeReports.Checked(report));
    }

    [Fact]
    public void Checked_LongReasonOfSeveralLines_BecomesOneShortLine()
    {
        var report = new V1.NodeReport { Holds = { new V1.JobHold { Reason = "a\nb".PadRight(5000, 'c') } } };
        Assert.Equal("a b".PadRight(400, 'c'), NodeReports.Checked(report).Holds[0].Reason);
    }
}
