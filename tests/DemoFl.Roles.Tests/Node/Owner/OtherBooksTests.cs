using DemoFl.Consent;
using DemoFl.Node.Owner;
using DemoFl.Privacy;

namespace DemoFl.Node.Tests.Owner;

public sealed class OtherBooksTests : IDisposable
{
    private readonly RecordPlace _place = new();
    private readonly OwnerBook _book;
    private readonly List<BookHead> _heads = [];

    public OtherBooksTests()
    {
        _book = OwnerBook.Open(Path.Combine(_place.Keys, "patients.csv.book"));
        for (ulong i = 0; i < 5; i++)
        {
            _book.EnterNoised(i, isApproved: false);
            _heads.Add(_book.Head());
        }
    }

    public void Dispose() => _place.Dispose();

    /// <summary>Presenting an older head returns the newest, which stays stored.</summary>
    [Fact]
    public void Exchange_ReturnsWhatWasKeptBefore()
    {
        using var books = new OtherBooks();
        Assert.Null(books.Exchange(_heads[1]));
        Assert.Null(books.Exchange(_heads[1]));
        Assert.Same(_heads[1], books.Exchange(_heads[3]));
        Assert.Same(_heads[3], books.Exchange(_heads[0]));
        Assert.Same(_heads[3], books.Exchange(_heads[2]));
    }

    [Fact]
    public void Exchange_AForgedHead_IsNotKept()
    {
        using var books = new OtherBooks();
        Assert.Null(books.Exchange(_heads[0] with { Entries = int.MaxValue }));
        Assert.Null(books.Exchange(_heads[0]));
    }

    /// <summary>Holds after a crash, for any file length.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    public void Open_AfterALineThatWasNotFinished_KnowsTheNewest(int torn)
    {
        using var folder = OwnerFolder.Take(_place.Keys, "leader");
        string file = Path.Combine(folder.Path, "books");
        using (var books = OtherBooks.Open(folder))
        {
            _heads.ForEach(head => books.Exchange(head));
        }

        File.AppendAllText(file, new string('x', torn));
        long before = new FileInfo(file).Length;
        using (var books = OtherBooks.Open(folder))
        {
            var kept = books.Exchange(_heads[0])!;
            Assert.Equal((_heads[^1].Entries, _heads[^1].Mark), (kept.Entries, kept.Mark));
            Assert.True(kept.IsGenuine());
        }

        Assert.InRange(new FileInfo(file).Length, 1, before / 4);
    }
}
