namespace DemoFl.Tables.Tests;

/// <summary>Only a whole label shows that a row is still at risk.</summary>
public sealed class AtRiskLabelTests
{
    private static readonly string[] Others = ["relapse", "stroke", "cardiac death"];

    [Theory]
    [InlineData("Censored|alive|0:LIVING|none|ongoing|waiting|no|0|No event|event-free|lost to follow-up|Alive at last contact", true)]
    [InlineData("no stroke|stroke-free|alive, no evidence of disease|censored (end of study)|zensiert", true)]
    [InlineData("non-relapse mortality|discharged alive|live birth|living donor transplant|mortality|non-cardiac death", false)]
    [InlineData("death without relapse|censored at death|no response|graft lost|1", false)]
    public void Includes_ALabel_GoesByAllItsWords(string labels, bool expected) =>
        Assert.All(labels.Split('|'), label => Assert.Equal(expected, AtRiskLabels.Includes(label, Others)));
}
