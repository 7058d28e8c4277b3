using DemoFl.Hosting.Runs;

namespace DemoFl.Cli.Tests;

public sealed class DefaultFolderTests : FolderTests
{
    [Fact]
    public void Next_EarlierAndStartingRuns_IsTheFirstFreeFolder()
    {
        using var one = new DefaultFolder(Folder["job"]);
        using var other = new DefaultFolder(Folder["job"]);
        Begin("job~2", 2001);

        Assert.Equal(Folder["job"], one.Next(claims: true));
        Assert.Equal(Folder["job~3"], other.Next(claims: true));
    }

    [Fact]
    public void Newest_NumberUsedAgain_IsThisJobsRunThatBeganLast()
    {
        using var folder = new DefaultFolder(Folder["job"]);
        Assert.Equal(Folder["job"], folder.Newest());
        Begin("job", 2001);
        Begin("job~3", 2002);
        Begin("job~2", 2003);
        Begin("job.4", 2004);
        Begin("job~old~5", 2005);
        Directory.CreateDirectory(Folder["job~6"]);
        Assert.Equal(Folder["job~2"], folder.Newest());
    }

    private void Begin(string name, int year)
    {
        Directory.CreateDirectory(Folder[name]);
        Folder.Write($"{name}/journal", "");
        File.SetLastWriteTimeUtc(Folder.Write($"{name}/begun-with.yaml", ""), new DateTime(year, 1, 1, 0, 0, 0, DateTimeKind.Utc));
    }
}
