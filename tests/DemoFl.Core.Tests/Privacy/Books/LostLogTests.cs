using DemoFl.Storage;

namespace DemoFl.Privacy.Tests.Books;

/// <summary>A disclosure log that changes under a running node. Each task stands for a process.</summary>
public sealed class LostLogTests : FolderTests
{
    private string Book => Folder["patients.csv.book"];

    [Theory]
    [InlineData("removed")]
    [InlineData("emptied")]
    [InlineData("earlier")]
    [InlineData("foreign")]
    public async Task Spend_AfterTheLogHasLostEntries_IsRefusedUntilTheyAreBack(string fault)
    {
        await AsNode(() =>
        {
            Spend();
            File.Copy(Book, Folder["earlier"]);
            OwnerBook.Open(Folder["foreign"]);
            Folder.Write("emptied", "");
            Spend();
            File.Delete(Book);
            if (fault != "removed")
            {
                File.Copy(Folder[fault], Book);
            }

            AssertLost(Spend);
        });

        await AsNode(() =>
        {
            AssertLost(Spend);
            File.Copy(SharedLogs.SavedCopyOf(Book), Book, overwrite: true);
            Spend();
        });

        Assert.Equal(3, OwnerBook.Open(Book).Loss().EpsilonAt(1e-6), 0.01);
        Assert.False(File.Exists(SharedLogs.SavedCopyOf(Book)));
    }

    [Fact]
    public async Task IsNew_AfterTheLogsFolderWasRemoved_IsRefusedAlsoAfterARestart()
    {
        string book = Path.Combine(Directory.CreateDirectory(Folder["disclosure-logs"]).FullName, "patients.csv.book");
        await AsNode(() =>
        {
            OwnerBook.Open(book).Spend(PrivacySpending.Pure(1), PrivacyBudget.Usual);
            Directory.Delete(Folder["disclosure-logs"], recursive: true);
            AssertLost(() => OwnerBook.IsNew(book));
        });

        await AsNode(() => AssertLost(() => OwnerBook.IsNew(book)));
    }

    [Fact]
    public Task Spend_AfterAnotherNodesSpending_Continues()
    {
        var other = ExecutionContext.Capture()!;
        return AsNode(() =>
        {
            Spend();
            ExecutionContext.Run(other, _ => Spend(), null);
            Spend();

            Assert.Equal(3, OwnerBook.Open(Book).Loss().EpsilonAt(1e-6), 0.01);
        });
    }

    [Fact]
    public Task FilesBesideTheLog_AfterLosingTheirLastLine_AreRefused() =>
        AsNode(() =>
        {
            new AskedQuestion("run", "ana", "first", "{}").AppendTo(Book);
            OwnerBook.Open(Book).TryEnterWeights("first", known: 0);
            File.WriteAllText(AskedQuestion.PathOf(Book), "");
            File.Delete(OwnerBook.WeightsPathOf(Book));

            AssertLost(() => AskedQuestion.Read(Book));
            AssertLost(() => OwnerBook.Open(Book).TryEnterWeights("second", known: 0));
        });

    [Fact]
    public Task Read_AfterOwnAndOtherProcessesLines_ParsesEachLineOnce()
    {
        var other = ExecutionContext.Capture()!;
        return AsNode(() =>
        {
            new AskedQuestion("run", "ana", "first", "{}").AppendTo(Book);
            var first = AskedQuestion.Read(Book)[0];
            ExecutionContext.Run(other, _ => new AskedQuestion("run", "ben", "second", "{}").AppendTo(Book), null);
            new AskedQuestion("run", "ana", "third", "{}").AppendTo(Book);

            Assert.Equal(["first", "second", "third"], AskedQuestion.Read(Book).Select(asked => asked.Text));
            Assert.Same(first, AskedQuestion.Read(Book)[0]);
        });
    }

    [Fact]
    public Task Read_AnotherLogOfTheSameLengthAndTime_IsRefused() =>
        AsNode(() =>
        {
            string path = AskedQuestion.PathOf(Book);
            new AskedQuestion("run", "ana", "first", "{}").AppendTo(Book);
            var written = File.GetLastWriteTimeUtc(path);
            File.WriteAllText(path, File.ReadAllText(path).Replace("first", "other", StringComparison.Ordinal));
            File.SetLastWriteTimeUtc(path, written);

            AssertLost(() => AskedQuestion.Read(Book));
        });

    private static Task AsNode(Action work) =>
        Task.Run(() =>
        {
            SharedLogs.Watch();
            work();
        });

    private static void AssertLost(Action use) => Assert.True(SharedLogs.IsLoss(Assert.Throws<InvalidDataException>(use)));

    private void Spend() => OwnerBook.Open(Book).Spend(PrivacySpending.Pure(1), PrivacyBudget.Usual);
}
