namespace DemoFl.Cli.Tests;

public sealed class PlanCommandTests
{
    /// <summary>softmax on synthetic digits has 7,850 parameters: 31,400 bytes of float32. Each update adds five 8-byte counters.</summary>
    [Theory]
    [InlineData("1Mbit/s", 31_440, 15_740, 7_890, "none")]
    [InlineData("100 kbit/s", 31_440, 15_740, 7_890, "16")]
    [InlineData("20kbit/s", 31_440, 15_740, 7_890, "8")]
    public async Task Plan_AnyBandwidth_EstimatesBytesAndSeconds(string up, long none, long half, long quarter, string recommended)
    {
        var facts = await PlanCommand.Create().FactsAsync("--set", "model=softmax", "--up", up, "--down", "0.314Mbit/s");
        Assert.Equal(7_850, facts.Number("parameters"));
        JsonObject[] ways = [.. facts["ways"]!.AsArray().Select(w => w!.AsObject())];
        Assert.Equal([none, half, quarter], ways.Select(w => (long)w["partyBytesUp"]!));
        Assert.All(ways, w =>
            Assert.Equal((8.0 * (long)w["partyBytesUp"]! / (double)facts["upBitsPerSecond"]!) + 0.8, (double)w["roundSeconds"]!, 1e-9)
        );
        Assert.Equal(recommended, facts.Text("recommended"));
    }

    /// <summary>Of six parties' vectors, each of three rotating leaders receives two.</summary>
    [Theory]
    [InlineData("masked", 31_440, 31_400, "a party sends")]
    [InlineData("rotating", 62_880, 94_280, "a leader sends")]
    public async Task Plan_PartyThatLeads_IncludesItsSum(string layout, long up, long down, string heading)
    {
        string[] line = ["--set", "model=softmax", "--set", "parties=6", "--set", $"layout={layout}", "--up", "8Mbit/s"];
        var way = (await PlanCommand.Create().FactsAsync(line))["ways"]![0]!;
        Assert.Equal((31_440, up, down), ((long)way["partyBytesUp"]!, (long)way["busiestBytesUp"]!, (long)way["busiestBytesDown"]!));
        Assert.Equal((up + down) / 1e6, (double)way["busiestSeconds"]!, 1e-9);
        Assert.Contains(heading, (await PlanCommand.Create().RunAsync(line)).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Plan_WhereTheJobHasNoChoice_SaysWhyAndStillEstimates()
    {
        string[] slow = ["--set", "model=softmax", "--set", "parties=200", "--up", "1kbit/s"];
        Assert.DoesNotContain("upload-deadline", (await PlanCommand.Create().RunAsync(slow)).Output, StringComparison.Ordinal);

        var (output, _) = await PlanCommand.Create().RunAsync([.. slow, "--set", "upload-deadline=120s"]);
        Assert.Contains(
            "not 8: compress is 8, which has room for 127 parties in a sum, and a round selects 200.",
            output,
            StringComparison.Ordinal
        );
        Assert.Contains("advice    compress: 16\n", output, StringComparison.Ordinal);
        Assert.Contains(
            "Warning: upload-deadline is 120s, and transfers alone take 377 s of it: raise it. [link-too-slow]\n",
            output,
            StringComparison.Ordinal
        );
    }
}
