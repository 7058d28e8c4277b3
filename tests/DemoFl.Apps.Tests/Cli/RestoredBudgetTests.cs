namespace DemoFl.Cli.Tests;

public sealed class RestoredBudgetTests : FolderTests
{
    [Theory]
    [InlineData("""{"succeeded":false,"job":{"epsilon":"2"}}""", true)]
    [InlineData("""{"succeeded":true,"job":{"epsilon":"2"}}""", false)]
    [InlineData("""{"succeeded":false,"job":{"epsilon":"0"}}""", false)]
    [InlineData("""{"succeeded":fal""", false)]
    public void MaySpendAgain_OnlyForAnUnfinishedRunWithAnEpsilon_AndNeverFailsTheRestore(string report, bool warns)
    {
        Folder.Write("report.json", report);

        Assert.Equal(warns, BackupCommand.MaySpendAgain(Folder.Path));
    }
}
