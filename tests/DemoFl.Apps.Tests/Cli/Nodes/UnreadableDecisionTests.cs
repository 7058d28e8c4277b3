using DemoFl.Analytics;
using DemoFl.Consent;

namespace DemoFl.Cli.Tests.Nodes;

public sealed class UnreadableDecisionTests : FolderTests
{
    [Theory]
    [InlineData("{", "is damaged; delete it, and the analyst can ask again.")]
    [InlineData("""{"format": 4}""", "has a newer format than this program reads. Upgrade DemoFl.")]
    public async Task Decision_Unreadable_StopsOnlyItsOwnAsk(string content, string message)
    {
        var place = ConsentPlace.OfJobs(Folder.Path, "alice");
        string file = Path.Combine(Directory.CreateDirectory(place.Folder).FullName, "0123.json");
        await File.WriteAllTextAsync(file, content);

        var refusal = Assert.Throws<InvalidDataException>(() => Consent.Gate.Silent.Decide(Job("0123", 1)));
        Consent.Gate.Silent.Decide(Job("0456", 2));
        var (_, warnings) = await ApproveCommand.Create().RunAsync("0456", "--state", Folder.Path);

        Assert.Equal($"{file} {message}", refusal.Message);
        Assert.Contains($"{file} {message}", warnings, StringComparison.Ordinal);
        Assert.True(Consent.Gate.Silent.Covers(Job("0456", 2)));

        Section Job(string id, uint number) => new(place, Ask.OfJob(new(id, "run", number, "", "training", "ana", "", "", [], [], [])));
    }

    [Fact]
    public void PersonColumn_BesideAnUnreadableDecision_StaysConfirmed()
    {
        var place = ConsentPlace.Beside(Folder["t.book"]);
        var person = new Ask(AskKind.Person, "client", "");
        place.Approvals.Submit(person);
        place.Approvals.Decide(person, RequestState.Approved);
        File.WriteAllText(Path.Combine(place.Folder, "0123.json"), "{");

        Assert.True(PersonRequest.ChoiceIn([place.Book]).IsDecided);
    }
}
