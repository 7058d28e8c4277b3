namespace DemoFl.Coordinator.Tests.Storage;

/// <summary>
/// Every byte of every file that a run is resumed from, flipped, and every length that it can be cut to: the run goes on from exactly what it had
/// committed, or is refused by the name of the file (promises C1 and C5). The sample has both ends of a file and every third byte between
/// them, each with one kind of flip.
/// </summary>
[Slow]
public sealed class DamagedDiskTests(ITestOutputHelper output) : IDisposable
{
    private readonly TemporaryFolder _folder = TemporaryFolder.InMemory();

    public static TheoryData<string, string> Files => new()
    {
        { "plain", StoredRun.Journal }, { "plain", StoredRun.Mark }, { "plain", StoredRun.Newest }, { "plain", StoredRun.Older },
        { "plain", StoredRun.Best },
        { "masked", StoredRun.Journal }, { "masked", StoredRun.Newest }, { "masked", StoredRun.Best }, { "masked", StoredRun.ClosingSum },
        { "compacted", StoredRun.Journal }, { "compacted", StoredRun.Mark },
        { "adam", StoredRun.Journal }, { "adam", StoredRun.Newest }, { "adam", StoredRun.Moments }, { "adam", StoredRun.Best },
        { "adam", StoredRun.ClosingSum },
    };

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Files))]
    public void Resume_AnyByteFlipped_GoesOnFromWhatWasCommittedOrNamesTheFile(string kind, string file)
    {
        var run = StoredRun.Make(_folder.Path, kind);
        byte[] whole = run.Files[file];
        var cases = from at in Offsets(whole.Length)
                    from value in FlipsAt(at, whole[at])
                    select (Content: (byte[])[.. whole[..at], value, .. whole[(at + 1)..]], What: $"byte {at} 0x{whole[at]:x2} -> 0x{value:x2}");
        Check(run, file, $"{kind}: {file}, {whole.Length} bytes, flipped", cases, mayGoOn: file is not StoredRun.Journal);
    }

    [Theory]
    [MemberData(nameof(Files))]
    public void Resume_CutToAnyLength_GoesOnFromWhatWasCommittedOrNamesTheFile(string kind, string file)
    {
        var run = StoredRun.Make(_folder.Path, kind);
        byte[] whole = run.Files[file];
        var cases = Offsets(whole.Length).Select(length => (whole[..length], $"cut to {length} of {whole.Length}"));
        bool mayGoOn = file is StoredRun.Mark or StoredRun.Older or StoredRun.ClosingSum;
        Check(run, file, $"{kind}: {file}, {whole.Length} bytes, cut", cases, mayGoOn);
    }

    /// <summary>What a kill in the middle of an append leaves. All that may be lost is the record whose append had not returned.</summary>
    [Theory]
    [InlineData("plain")]
    [InlineData("masked")]
    [InlineData("adam")]
    public void Resume_TornWithinTheAppendThatHadNotReturned_LosesThatRecordAlone(string kind)
    {
        var run = StoredRun.Make(_folder.Path, kind);
        byte[] whole = run.Files[StoredRun.Journal];
        int before = run.Appends[^2];
        File.WriteAllBytes(_folder[StoredRun.Journal], whole[..before]);
        using (var mark = JournalMark.Take(_folder[StoredRun.Journal]))
        {
            mark.Set(0, before);
        }

        run.Files[StoredRun.Mark] = File.ReadAllBytes(_folder[StoredRun.Mark]);
        run.Put(StoredRun.Journal, whole[..before]);
        string expected = run.State();
        for (int length = before; length < whole.Length; length++)
        {
            run.Put(StoredRun.Journal, whole[..length]);
            Assert.Equal(expected, run.State());
            Assert.Equal(before, new FileInfo(_folder[StoredRun.Journal]).Length);
        }
    }

    private static IEnumerable<int> Offsets(int length) =>
        Enumerable.Range(0, length).Where(at => Effort.IsExhaustive || at < 32 || at >= length - 32 || at % 3 == 0);

    private static byte[] FlipsAt(int at, byte value)
    {
        byte[] flips = [.. Flips(value)];
        return Effort.Of<byte[]>([flips[at / 3 % flips.Length]], flips);
    }

    /// <summary>Single bits, one of which turns the case of a letter, all of them, and what a bad sector reads as.</summary>
    private static IEnumerable<byte> Flips(byte value) =>
        new[] { (byte)(value ^ 0x01), (byte)(value ^ 0x20), (byte)(value ^ 0x80), (byte)~value, (byte)0, (byte)0xFF }.Distinct().Where(v => v != value);

    private void Check(StoredRun run, string file, string title, IEnumerable<(byte[] Content, string What)> cases, bool mayGoOn)
    {
        run.Put("", []);
        if (file == StoredRun.ClosingSum)
        {
            // A round whose sum is not what the journal says is given up.
            File.Delete(_folder[file]);
        }

        string expected = run.State();
        var (same, refused) = (0, 0);
        foreach (var (content, what) in cases)
        {
            run.Put(file, content);
            try
            {
                string state = run.State();
                Assert.True(mayGoOn && state == expected, $"{what}: resumed as\n{state}\nand was\n{expected}");
                same++;
            }
            catch (InvalidDataException e)
            {
                Assert.True(e.Message.Contains(_folder[file], StringComparison.Ordinal), $"{what}: {e.Message}");
                refused++;
            }
        }

        output.WriteLine($"{title}: {same} went on from the same state, {refused} were refused");
    }
}
