using DemoFl.Consent;

namespace DemoFl.Cli.Tests.Nodes;

public sealed class UnreadableDecisionTests : FolderTests
{
    [Theory]
    [InlineData("{", "is damaged; delete it, and the analyst can ask again.")]
    [InlineData("""{"format": 3}""", "has a newer format than this program reads. Upgrade DemoFl.")]
    public async Task List_UnreadableDecision_NamesItsFile(string content, string message)
    {
        string folder = Directory.CreateDirectory(ConsentPlace.OfJobs(Folder.Path, "alice").Folder).FullName;
        string file = Path.Combine(folder, "0123.json");
        await File.WriteAllTextAsync(file, content);

        await ApproveCommand.Create().RefusesAsync(["--state", Folder.Path], ExitCode.Usage, $"{file} {message}");
    }
}
