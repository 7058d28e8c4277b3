using DemoFl.Relay.Cluster;

namespace DemoFl.Relay.Tests.Cluster;

/// <summary>Operator advice for degraded clusters.</summary>
public sealed class ClusterAdviceTests
{
    private const double Long = 180;

    /// <summary>
    /// One letter per server: healthy (w), down for three minutes (g), down briefly (m), empty folder (e), reachable in one direction
    /// only (d), or of an earlier protocol version (o).
    /// </summary>
    [Theory]
    [InlineData("www", null)]
    [InlineData("wwm", null)]
    [InlineData("eee", null)]
    [InlineData("wwe", null)]
    [InlineData("wem", null)]
    [InlineData(
        "wwg",
        "s3 has been unreachable for 3 min; two of three are left: the run stops if another fails. Start it again, or with an empty folder if its disk is lost."
    )]
    [InlineData(
        "wwwwg",
        "s5 has been unreachable for 3 min; four of five are left: the run continues. Start it again, or with an empty folder if its disk is lost."
    )]
    [InlineData(
        "wgg",
        "s2 and s3 have been unreachable for 3 min; one of three is left, and the run is stalled. Start them again, with the folder that each had."
    )]
    [InlineData(
        "weg",
        "s3 has been unreachable for 3 min; one of three is left, and the run is stalled. Start it again, with the folder that it had."
    )]
    [InlineData(
        "eeg",
        "s3 has been unreachable for 3 min, and s1 and s2 began with an empty folder and wait for all others, or for a majority that has the run. Start it."
    )]
    [InlineData(
        "wee",
        "s2 and s3 began with an empty folder, and s1 cannot admit them without a majority. Start a majority with the folders that they had."
    )]
    [InlineData("wwd", "s3 is reachable but cannot connect back. Check this server's address in the peers file, and the firewalls.")]
    [InlineData("woo", "The protocol versions differ. Upgrade DemoFl at s2 and s3.")]
    public void For_ServersThatStandSo_SaysWhatToDo(string servers, string? expected) =>
        Assert.Equal(expected, ClusterAdvice.For([.. servers.Select(Row)]));

    [Theory]
    [InlineData('w', 0, "up to date")]
    [InlineData('w', 1, "1 entry behind")]
    [InlineData('e', 7, "waits to be admitted, 7 entries behind")]
    [InlineData('g', 7, "unreachable for 3 min")]
    [InlineData('o', 7, "must upgrade")]
    public void Words_OfAServer_SayHowItStands(char server, long behind, string expected) =>
        Assert.Equal(expected, (Row(server, 0) with { Behind = behind }).Words);

    private static ServerRow Row(char state, int index) =>
        new(
            $"s{index + 1}",
            Self: index == 0,
            Coordinates: false,
            Reached: state is not ('g' or 'm' or 'o'),
            Counts: state != 'e',
            Behind: 0,
            state switch
            {
                'g' or 'd' or 'o' => Long,
                'm' => 2,
                _ => 0.1,
            }
        )
        {
            IsOutdated = state == 'o',
        };
}
