using DemoFl.Diagnostics;

namespace DemoFl.Storage.Tests;

public sealed class AppendedFileTests : FolderTests
{
    private readonly List<Diagnostic> _warnings = [];

    private string Log => Folder["log"];

    private Action[] Faults =>
        [
            () => File.Delete(Log),
            () => File.Move(Log, Folder["archived"], overwrite: true),
            () => Truncate(0),
            () => Truncate(2),
            () => File.Move(Folder.Write("other", new string('x', 999)), Log, overwrite: true),
        ];

    [UnixFact]
    public void Append_AfterEachFault_RestoresAllRecordsAndWarns()
    {
        string expected = "old\n";
        using var log = Open();
        Action[] faults = [.. Faults, () => File.Move(Folder.Write("equal", expected), Log, overwrite: true)];
        foreach (var fault in faults)
        {
            fault();
            log.Append("a\n"u8, durable: false);
            log.Append("b\n"u8, durable: true);
            expected += "a\nb\n";

            Assert.Equal(expected, File.ReadAllText(Log));
        }

        Assert.Equal(faults.Select(_ => "log-restored"), _warnings.Select(warning => warning.Code));
        Assert.Equal("old\na\nb\n", File.ReadAllText(Folder["archived"]));
        Assert.Contains(new string('x', 999), Directory.GetFiles(Folder.Path, "log.found-*").Select(File.ReadAllText));
    }

    [UnixFact]
    public void IdleLog_AfterEachFault_IsRestoredByItsTimerAndAtItsEnd()
    {
        foreach (var fault in Faults)
        {
            var clock = new ManualTimer();
            using (Open(clock))
            {
                fault();
                clock.Tick(null);
                Assert.Equal("old\n", File.ReadAllText(Log));
                fault();
            }

            Assert.Equal("old\n", File.ReadAllText(Log));
            File.Delete(Log);
            clock.Tick(null);
            Assert.False(File.Exists(Log));
        }
    }

    [UnixFact]
    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    public void Append_WithoutItsFolder_FailsUntilThatIsBack()
    {
        const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var folder = Directory.CreateDirectory(Folder["logs"]);
        using var log = AppendedFile.Open(Folder["logs", "log"], file => file.Length, Private);
        log.Append("a"u8, durable: false);
        folder.Delete(recursive: true);

        Assert.Throws<IOException>(() => log.Append("b"u8, durable: false));
        folder.Create();
        log.Append("c"u8, durable: false);

        Assert.Equal("ac", File.ReadAllText(log.Path));
        Assert.Equal(Private, File.GetUnixFileMode(log.Path));
    }

    [UnixFact]
    public void Append_TooLongForACopy_SurvivesRemovalAndRefusesTruncation()
    {
        using var log = Open();
        log.Append(new byte[AppendedFile.MaxCopyBytes], durable: false);
        File.Delete(Log);
        log.Append("a"u8, durable: false);
        Assert.Equal("old", File.ReadLines(Log).First());
        Assert.Equal(AppendedFile.MaxCopyBytes + 5, new FileInfo(Log).Length);

        Truncate(0);

        Assert.Throws<IOException>(() => log.Append("b"u8, durable: false));
        Assert.Empty(File.ReadAllBytes(Log));
    }

    private AppendedFile Open(TimeProvider? clock = null)
    {
        DiagnosticSink.Current = new DiagnosticSink(_warnings.Add);
        File.WriteAllText(Log, "old\ntor");
        return AppendedFile.Open(Log, AppendedFile.LengthOfLines, mode: null, clock ?? new ManualTimer());
    }

    private void Truncate(int length)
    {
        using var file = new FileStream(Log, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        file.SetLength(length);
    }

    private sealed class ManualTimer : TimeProvider
    {
        public TimerCallback Tick { get; private set; } = _ => { };

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Tick = callback;
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
        }
    }
}
