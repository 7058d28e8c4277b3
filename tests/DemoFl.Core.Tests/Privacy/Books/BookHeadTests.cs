namespace DemoFl.Privacy.Tests.Books;

/// <summary>Rollback detection: peers remember entries that a restored disclosure log has lost.</summary>
public sealed class BookHeadTests : FolderTests
{
    private readonly OwnerBook _book;

    public BookHeadTests() => _book = OwnerBook.Open(Path);

    private string Path => Folder["patients.csv.book"];

    [Fact]
    public void RefusalAfter_AnEntryThatIsThere_IsNone()
    {
        _book.EnterNoised(1, isApproved: false);
        var first = _book.Head();
        _book.EnterNoised(2, isApproved: false);

        Assert.Null(OwnerBook.Open(Path).RefusalAfter(first));
        _book.Head();
        Assert.Null(_book.RefusalAfter(first));
        _book.EnterNoised(3, isApproved: false);
    }

    /// <summary>The stale log then refuses every query, until the newest copy is put back.</summary>
    [Fact]
    public void RefusalAfter_AnEntryThatAnEarlierCopyLacks_ForbidsEveryAnswer()
    {
        _book.EnterNoised(1, isApproved: false);
        byte[] earlier = File.ReadAllBytes(Path);
        _book.EnterNoised(2, isApproved: false);
        byte[] newest = File.ReadAllBytes(Path);
        var seen = _book.Head();

        File.WriteAllBytes(Path, earlier);
        var restored = OwnerBook.Open(Path);
        Assert.Contains("stale copy", restored.RefusalAfter(seen), StringComparison.Ordinal);
        Assert.Contains(
            "stale copy",
            Assert.Throws<BookRefusalException>(() => OwnerBook.Open(Path).EnterNoised(1, isApproved: false)).Message,
            StringComparison.Ordinal
        );

        File.WriteAllBytes(Path, newest);
        OwnerBook.Open(Path).EnterNoised(3, isApproved: false);
    }

    /// <summary>A diverged copy with the same entry count is detected by its nonces.</summary>
    [Fact]
    public void RefusalAfter_AnEntryOfACopyThatWentAnotherWay_ForbidsEveryAnswer()
    {
        byte[] earlier = File.ReadAllBytes(Path);
        _book.EnterNoised(1, isApproved: false);
        var seen = _book.Head();
        File.WriteAllBytes(Path, earlier);
        var other = OwnerBook.Open(Path);
        other.EnterNoised(1, isApproved: false);
        other.EnterNoised(2, isApproved: false);

        Assert.NotNull(other.RefusalAfter(seen));
    }

    /// <summary>Otherwise any leader could block any owner with a forged head.</summary>
    [Fact]
    public void RefusalAfter_HeadThatTheLogNeverSigned_IsNone()
    {
        _book.EnterNoised(1, isApproved: false);
        var own = _book.Head();
        var other = OwnerBook.Open(Folder["other.csv.book"]);
        other.EnterNoised(1, isApproved: false);
        other.EnterNoised(2, isApproved: false);

        Assert.Null(_book.RefusalAfter(own with { Entries = 9 }));
        Assert.Null(_book.RefusalAfter(own with { Mark = own.Mark + 1 }));
        Assert.Null(_book.RefusalAfter(other.Head()));
        Assert.Null(_book.RefusalAfter(new BookHead(new byte[BookHead.BookBytes], 5, 6, new byte[BookHead.SignatureBytes])));
        _book.EnterNoised(2, isApproved: false);
    }
}
