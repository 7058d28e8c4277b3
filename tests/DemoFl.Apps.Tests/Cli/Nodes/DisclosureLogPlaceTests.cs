using DemoFl.Privacy;
using DemoFl.Rounds;

namespace DemoFl.Cli.Tests.Nodes;

public sealed class DisclosureLogPlaceTests : FolderTests
{
    [Fact]
    public async Task Prepare_DataBecomesReadOnlyAndWritableAgain_TheBudgetContinues()
    {
        string table = Folder.Write("t.csv", "x,y\n1,0\n");
        var place = new DisclosureLogPlace($"{table}.book", Folder["state"]);
        var cost = GaussianRounds.Cost(GaussianRounds.Calibrate(new PrivacyBudget(1, 1e-5), 1)!, 1);
        var reference = OwnerBook.Open(Folder["reference.book"]);
        foreach (bool isWritable in (bool[])[true, false, false, true, false])
        {
            string path = place.Prepare(isWritable);
            Assert.Equal(isWritable ? place.Beside : place.InState, path);
            OwnerBook.Open(path).Spend(cost, PrivacyBudget.Usual);
            reference.Spend(cost, PrivacyBudget.Usual);

            var shown = await PrivacyCommand.Create().FactsAsync("book", table, "--state", place.State);
            Assert.Equal(reference.Loss().EpsilonAt(PrivacyBudget.Usual.Delta), (double)shown["epsilon"]!);
        }
    }

    [Fact]
    public void Prepare_TheLogMoves_ItsReadingsFollow()
    {
        var place = new DisclosureLogPlace(Folder["t.csv.book"], Folder["state"]);
        OwnerBook.Open(place.Prepare());
        Folder.Write("t.csv.book.readings", "pinned");

        Assert.Equal("pinned", File.ReadAllText($"{place.Prepare(isWritable: false)}.readings"));
    }

    [Theory]
    [InlineData(".questions")]
    [InlineData(".asked")]
    [InlineData(".weights")]
    [InlineData(".steps")]
    public void Prepare_OnlyAFileBesideTheLogHasGrown_ItMovesAlong(string suffix)
    {
        var place = new DisclosureLogPlace(Folder["t.csv.book"], Folder["state"]);
        OwnerBook.Open(place.Prepare());
        foreach (bool isWritable in (bool[])[true, false, true, true, false])
        {
            File.AppendAllText(place.Prepare(isWritable) + suffix, "{}\n");
        }

        Assert.Equal(5, File.ReadAllLines(place.Newest() + suffix).Length);
    }

    [Fact]
    public void Prepare_BothCopiesHaveGrown_Refuses()
    {
        var place = new DisclosureLogPlace(Folder["t.csv.book"], Folder["state"]);
        var beside = OwnerBook.Open(place.Prepare());
        OwnerBook.Open(place.Prepare(isWritable: false)).EnterNoised(1, isApproved: false);
        beside.EnterNoised(2, isApproved: false);

        Assert.Throws<InvalidDataException>(() => place.Prepare());
    }

    [Fact]
    public void Prepare_FoldersThatCannotBeWritten_KeepsEqualFileNamesApart()
    {
        string first = new DisclosureLogPlace(Folder["a", "t.csv.book"], Folder["state"]).Prepare();

        Assert.StartsWith(Folder["state"], first, StringComparison.Ordinal);
        Assert.NotEqual(first, new DisclosureLogPlace(Folder["b", "t.csv.book"], Folder["state"]).Prepare());
    }
}
