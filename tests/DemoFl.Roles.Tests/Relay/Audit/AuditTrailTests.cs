using DemoFl.Relay.Audit;

namespace DemoFl.Relay.Tests.Audit;

public sealed class AuditTrailTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private string Path => _folder.File("audit.jsonl");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Verify_AcrossRestartsAndFiles_IsWhole()
    {
        for (int i = 0; i < 10; i++)
        {
            Write(lines: 2, maxBytes: 1000);
        }

        var verdict = AuditTrail.Verify(_folder.Path);
        Assert.True(File.Exists(_folder.File("audit.1.jsonl")));
        Assert.Null(verdict.Problem);
        Assert.Equal((20, 0), (verdict.Last.Number, verdict.Loose));
        Assert.InRange(verdict.Lines, 3, 19);
    }

    [Fact]
    public void Verify_AfterAnyChange_NamesTheFirstLineThatIsWrong()
    {
        Write(lines: 6);
        string[] lines = File.ReadAllLines(Path);
        var changes = new (string[] Lines, string Problem)[]
        {
            ([.. lines[..2], lines[2].Replace("because", "for fun", StringComparison.Ordinal), .. lines[3..]], ":4: line 3, before it, is not as it was written"),
            ([.. lines[..2], .. lines[3..]], ":3: this is line 4 and follows line 2"),
            ([.. lines[1..]], ":1: this is line 2 and follows line 0"),
            ([.. lines[..3], lines[1], .. lines[3..]], ":4: this is line 2 and follows line 3"),
            ([.. lines[..3], "{}", .. lines[3..]], ":4: this line is not linked to the one before it"),
            ([lines[0], lines[2], lines[1], .. lines[3..]], ":2: this is line 3 and follows line 1"),
            ([.. lines[..2], "garbage", .. lines[3..]], ":4: this is line 4 and follows line 2"),
        };
        foreach (var (changed, problem) in changes)
        {
            File.WriteAllLines(Path, changed);
            Assert.Equal(Path + problem, AuditTrail.Verify(_folder.Path).Problem);
        }
    }

    /// <summary>Which is why the last line's hash is to be kept elsewhere.</summary>
    [Fact]
    public void Verify_CutOffAtTheEnd_IsNoticedByWhoKnowsAHash()
    {
        Write(lines: 5);
        var last = AuditTrail.Verify(_folder.Path).Last;
        Write(lines: 1);
        Assert.True(AuditTrail.Verify(_folder.Path, last.Hash).Holds);

        File.WriteAllLines(Path, File.ReadAllLines(Path)[..4]);
        var verdict = AuditTrail.Verify(_folder.Path, last.Hash);
        Assert.Null(verdict.Problem);
        Assert.False(verdict.Holds);
    }

    [Fact]
    public void Verify_BehindHalfALineOrAnEarlierReleasesLines_GoesOn()
    {
        File.WriteAllText(Path, "{\"kind\":\"slow_reader\"}\n{\"kind\":\"slow");
        Write(lines: 2);
        File.AppendAllText(Path, "{\"time\":\"20");
        Write(lines: 2);
        var verdict = AuditTrail.Verify(_folder.Path);
        Assert.Null(verdict.Problem);
        Assert.Equal((4, 4, 3), (verdict.Lines, verdict.Last.Number, verdict.Loose));
    }

    private void Write(int lines, long maxBytes = AuditFile.DefaultMaxBytes)
    {
        using var chain = new AuditChain(new AuditFile(Path, maxBytes));
        for (int i = 0; i < lines; i++)
        {
            chain.Append(AuditLine.Of(default, new AuditEvent(AuditKind.JoinRefused, "ipv4:192.0.2.1:5", null, "connection", "because")));
        }
    }
}
