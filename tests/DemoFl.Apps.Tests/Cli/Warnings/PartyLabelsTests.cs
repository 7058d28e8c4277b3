using DemoFl.Diagnostics;
using DemoFl.Hosting.Runs;

namespace DemoFl.Cli.Tests.Warnings;

public sealed class PartyLabelsTests
{
    [Theory]
    [InlineData("north.csv data/east.xlsx,sheet=May", "north and east.")]
    [InlineData("a/rows.csv b/rows.csv", "a/rows.csv and b/rows.csv.")]
    [InlineData("north.csv north=other.csv", "north.csv and node-002.")]
    [InlineData("rows.csv rows.csv", "node-001 and node-002.")]
    [InlineData("generated trainer:party.py", "node-001 and node-002.")]
    public void In_UnnamedParties_AreCalledByFilesThatTellThemApart(string parties, string expected) =>
        Assert.Equal(expected, LabelsOf(parties).In("node-001 and node-002."));

    [Theory]
    [InlineData("keys/node-001")]
    [InlineData("node-001.key")]
    [InlineData("the column 'node-001'")]
    [InlineData("candidates=node-001")]
    [InlineData("node-001-2 and node-0011")]
    public void In_PathQuoteSettingOrLongerName_Stays(string text) => Assert.Equal(text, LabelsOf("north.csv").In(text));

    [Fact]
    public void In_Diagnostic_KeepsItsSubject()
    {
        var labelled = LabelsOf("north.csv").In(NodeCodes.AnswerFailed.Of("it failed").Within("node-001"));

        Assert.Equal(("node-001", "north: it failed."), (labelled.Subject, labelled.Text));
    }

    private static PartyLabels LabelsOf(string parties) => new([.. parties.Split(' ').Select(Hosting.Runs.LocalParty.Parse)]);
}
