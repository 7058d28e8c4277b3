using System.Collections.Immutable;

namespace DemoFl.Privacy.Tests.Books;

/// <summary>Each refusal here prevents a differencing attack.</summary>
public sealed class OwnerBookTests : FolderTests
{
    private const int Rows = 500;

    private readonly Dictionary<string, double[]> _table = new()
    {
        ["age"] = [.. Enumerable.Range(0, Rows).Select(i => 20.0 + (i % 61))],
        ["sex"] = [.. Enumerable.Range(0, Rows).Select(i => 1.0 + (i % 2))],
    };

    private string Path => Folder["patients.csv.book"];

    [Fact]
    public void Enter_TheSameAgain_IsAllowed()
    {
        Enter("abc");
        long length = new FileInfo(Path).Length;
        Enter("abc");
        Assert.Equal(length, new FileInfo(Path).Length);
    }

    [Fact]
    public void Enter_OneOwnerFewer_IsRefusedAlsoUnderAnotherName()
    {
        Enter("abc");
        Assert.Contains("query exactly the same parties", Refusal("ab"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(9)]
    public void Enter_AFewNewRows_IsRefused(int more)
    {
        Enter("abc");
        Lengthen(more);
        Assert.Contains("ask again when more have changed", Refusal("abc"), StringComparison.Ordinal);
    }

    [Fact]
    public void Enter_AChangedValueStaysInItsBucket_IsRefused()
    {
        Enter("abc");
        var earlier = Version("age");
        do
        {
            _table["age"][0]++;
        } while (!Version("age").Rows.SequenceEqual(earlier.Rows));

        Assert.Contains("ask again when more have changed", Refusal("abc"), StringComparison.Ordinal);
        Assert.Empty(DisclosureLogFile.Read(Path).Bins);
        Assert.Equal(1, SetOf(Version("age")).DistanceBelow(10, SetOf(earlier)));

        static RowSetSketch SetOf(ColumnVersion ages) =>
            new(Rows, Rows, Indices: [], new() { ["age"] = RowSetSketch.Column.Of(ages.Digest, ages) });
    }

    [Fact]
    public void Enter_AsManyNewRowsAsM_IsAllowed()
    {
        Enter("abc");
        Lengthen(10);
        Enter("abc");
    }

    [Fact]
    public void Enter_ARowBetweenTwoVersions_IsRefusedAgainstEachOfThem()
    {
        Enter("abc");
        Lengthen(100);
        Enter("abc");
        _table["age"] = _table["age"][..(Rows + 1)];
        _table["sex"] = _table["sex"][..(Rows + 1)];
        Assert.NotNull(Refusal("abc"));
    }

    /// <summary>A different schema or mapping turns one value into a missing one, although the file is unchanged.</summary>
    [Fact]
    public void Enter_AValueReadOtherwise_IsRefusedAlsoAmongOtherColumns()
    {
        Enter("abc");
        _table["age"][7] = double.NaN;
        _table.Remove("sex");
        _table["weight"] = _table["age"];
        Assert.Contains("fewer than 10 rows", Refusal("abc"), StringComparison.Ordinal);
    }

    [Fact]
    public void Enter_AnotherM_IsRefused()
    {
        Enter("abc", least: 20);
        Assert.Contains("ask with --min-rows 20", Refusal("abc", least: 19), StringComparison.Ordinal);
    }

    [Fact]
    public void Enter_SortedAnew_IsTheSameTable()
    {
        Enter("abc");
        Array.Reverse(_table["age"]);
        Enter("abc");
        Assert.Equal(0, Version("age").ChangedRows(Version("age")));
    }

    /// <summary>A server could shift bin edges slightly to get fresh noise each time.</summary>
    [Fact]
    public void EnterNoised_TooManyDifferentQuestions_IsRefusedAndOldOnesAreNot()
    {
        for (int i = 0; i < OwnerBook.MostNoised; i++)
        {
            OwnerBook.Open(Path).EnterNoised((ulong)i, isApproved: false);
        }

        OwnerBook.Open(Path).EnterNoised(7, isApproved: false);
        Assert.Contains(
            "average out",
            Assert.Throws<BookRefusalException>(() => OwnerBook.Open(Path).EnterNoised(OwnerBook.MostNoised, isApproved: false)).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Open_DamagedDisclosureLog_SaysSo()
    {
        Enter("abc");
        byte[] file = File.ReadAllBytes(Path);
        file[^40] ^= 1;
        File.WriteAllBytes(Path, file);
        Assert.Contains("damaged", Assert.Throws<InvalidDataException>(() => OwnerBook.Open(Path)).Message, StringComparison.Ordinal);
    }

    /// <summary>Two nodes share one dataset in the same round.</summary>
    [Fact]
    public async Task Enter_FromManyAtOnce_LosesNothing()
    {
        Enter("abc");
        await Task.WhenAll(
            Enumerable
                .Range(0, 8)
                .Select(i => Task.Run(() => OwnerBook.Open(Path).Enter(new ExactAnswers("abc", 10, Columns($"c{i}", "age")))))
        );
        Assert.Equal(9, DisclosureLogFile.Read(Path).Answers.Length);
    }

    [Theory]
    [InlineData(double.NaN, false)]
    [InlineData(0.0, false)]
    [InlineData(double.NaN, true)]
    [InlineData(0.0, true)]
    public void Enter_AFewValuesAmongManyBlanks_IsRefused(double blank, bool isOfRelease2)
    {
        Enter("abc");
        if (isOfRelease2)
        {
            // The trailer has two lists, and for each column a checksum of two numbers and two counts.
            byte[] content = File.ReadAllBytes(Path)[..^(32 + 2 + (2 * (16 + 8)))];
            File.WriteAllBytes(Path, [.. content, .. System.Security.Cryptography.SHA256.HashData(content)]);
            Assert.Equal([false], OwnerBook.Open(Path).Admit([ExactBins.Of("age", Version("age"), [30, 50])]));
        }

        _table["age"] = [.. _table["age"], .. Enumerable.Repeat(blank, 30), 101, 102, 103];
        Assert.Contains("empty cells and zeros do not count", Refusal("abc"), StringComparison.Ordinal);
    }

    private void Lengthen(int rows)
    {
        foreach (string column in _table.Keys.ToArray())
        {
            _table[column] = [.. _table[column], .. _table[column].Take(rows)];
        }
    }

    private void Enter(string group, int least = 10) =>
        OwnerBook.Open(Path).Enter(new ExactAnswers(group, least, Columns([.. _table.Keys])));

    private string Refusal(string group, int least = 10) => Assert.Throws<BookRefusalException>(() => Enter(group, least)).Message;

    private ImmutableSortedDictionary<string, ColumnVersion> Columns(params string[] names) =>
        names.ToImmutableSortedDictionary(n => n, n => Version(_table.ContainsKey(n) ? n : "age"), StringComparer.Ordinal);

    private ColumnVersion Version(string name)
    {
        var version = new ColumnVersion(OwnerBook.Open(Path).Salt);
        foreach (var (row, value) in _table[name].Index())
        {
            version.Add(row, BitConverter.DoubleToUInt64Bits(value));
        }

        return version;
    }
}
