using System.Text;
using DemoFl.Diagnostics;
using DemoFl.Jobs;

namespace DemoFl.Analytics.Tests.Levels;

/// <summary>Warnings of jobs that protect less, or learn less, than their analyst may think.</summary>
public sealed class PrivacyWarningTests : InMemoryFolderTests
{
    [Theory]
    [InlineData(2, 0)]
    [InlineData(60, 1)]
    public async Task Histogram_WithoutALevelInALocalRun_WarnsOnceOfSmallBins(int bins, int warnings)
    {
        var result = await new Hospitals(Folder) { IsLocalRun = true }.AskAsync($"histogram column=age range=20,80 bins={bins}");

        Assert.Equal(warnings, result.Diagnostics.Count);
        Assert.Equal(warnings, result.ToText().AsSpan().Count("no disclosure control"));
    }

    [Theory]
    [InlineData("owner", 5, "bias", "^with unit owner and 5 parties")]
    [InlineData("owner", 500, "norm.running_mean", "^with unit owner, the buffers.*norm.running_mean")]
    [InlineData("owner", 500, "bias", "^$")]
    [InlineData("record", 5, "bias", "^$")]
    public void Make_AnEpsilonForEachOwner_WarnsOfFewOwnersAndOfBuffers(string unit, int parties, string tensor, string expected)
    {
        byte[] header = Encoding.UTF8.GetBytes(
            $$"""
            {"w": {"dtype": "F32", "shape": [1], "data_offsets": [0, 4]},
             "{{tensor}}": {"dtype": "F32", "shape": [1], "data_offsets": [4, 8]} }
            """
        );
        byte[] file = [.. BitConverter.GetBytes((long)header.Length), .. header, .. new byte[8]];
        string[] settings = [$"unit={unit}", $"parties={parties}", $"start={Folder.Write("start.safetensors", file)}"];

        var job = JobFactory.Make(JobFile.Read(null, ["model=external", "evaluate=false", "epsilon=1", .. settings]));

        Assert.Matches(expected, string.Concat(job.Description.Diagnostics.WarningTexts()));
    }
}
