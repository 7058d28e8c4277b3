using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Tests.Storage;
using DemoFl.Relay;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Coordinator.Tests.Reports;

/// <summary>A run's report has every round once, through restarts and changes of the coordinator.</summary>
public sealed class ReportFileTests : FolderTests
{
    private static readonly Dictionary<string, string> Job = new() { ["model"] = "softmax" };

    private string Path => System.IO.Path.Combine(Folder.Path, RunReport.FileName);

    [Fact]
    public void Report_OfARunThatIsResumed_KeepsEarlierRounds()
    {
        using (var folder = RunFolder.Create(Folder.Path, Some.Job(), Entries.Start, 0.5))
        {
            var first = New();
            Commit(first, 1, 2, 3);
            first.End(succeeded: false, "stopped on request", folder);
            Assert.Equal(("stopped on request", 3), (Read().Reason, Read().Rounds.Count));

            // A run restored to round 2 repeats round 3.
            var second = New();
            Commit(second, 3, 4);
            second.End(succeeded: true, "4 rounds committed", folder);
        }

        var report = Read();
        Assert.Equal((true, "4 rounds committed", "softmax"), (report.Succeeded, report.Reason, report.Job["model"]));
        Assert.Equal([1ul, 2, 3, 4], report.Rounds.Select(r => r.Round));
    }

    [Fact]
    public void Report_AfterAFailover_RefusesAnotherTestSetUntilItIsRestored()
    {
        using var other = new TemporaryFolder();
        var before = new ReportFile(other.Path, Job, TimeProvider.System);
        var after = New();
        before.Tell = news => after.Take(RunReport.Parse(news.ToJson()));
        Commit(Watch(before, 1f), 1, 2);
        var refusal = Assert.Throws<InvalidDataException>(() => Watch(after, 2f));
        Commit(Watch(after, 1f), 3, 4);
        before.Flush();
        after.Flush();

        Assert.StartsWith("The test set in data differs", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(Read().Notices);

        static TestSetWatch Watch(ReportFile file, float value) => new(new(new Learning.InputShape(1, 1, 1), 2, [value], [0]), file, file);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(5, "this server missed the metrics of 3 of 5 rounds, which may have the best model.")]
    public void Report_OfAServerThatMissedRounds_SaysSo(int committed, params string[] notices)
    {
        using var folder = RunFolder.Create(Folder.Path, Some.Job(), Entries.Start, 0.5);
        folder.Best.Consider(new Round(1), Some.Job(), ModelSnapshot.StartOf(Some.Job()), new Judgement(0.25, 0.75));
        var file = new ReportFile(Folder.Path, Job, TimeProvider.System) { CommittedRounds = () => committed };
        Commit(file, 1, 5);

        file.End(succeeded: true, "done", folder);

        Assert.Equal(notices, Read().Notices);
    }

    [Fact]
    public void Report_BehindTheJournal_SaysSoUntilItHasEveryRound()
    {
        using var folder = RunFolder.Create(Folder.Path, Some.Job(), Entries.Start, 0.5);
        folder.Append(
            new V1.JournalRecord
            {
                RunSnapshot = new() { LastRound = 3, CommittedRounds = 3 },
            }
        );
        var file = New();
        Commit(file, 1, 3);
        file.End(succeeded: false, "stopped on request", folder);
        Assert.Contains("lacks the metrics of 1 of 3", Assert.Single(Read().Notices), StringComparison.Ordinal);

        Commit(file, 2, 3);
        file.End(succeeded: true, "done", folder);
        Assert.Empty(Read().Notices);
    }

    [Fact]
    public void Report_DroppedParty_KeepsItsRoundsThroughFailoverAndRestore()
    {
        using var other = new TemporaryFolder();
        using var folder = RunFolder.Create(other.Path, Some.Job(), Entries.Start, 0.5);
        var here = New();
        var there = new ReportFile(other.Path, Job, TimeProvider.System);
        here.Tell = news => there.Take(RunReport.Parse(news.ToJson()));
        Drop(here, 1, 2, 3, 4);
        here.Flush();
        there.End(succeeded: false, "stopped on request", folder);

        var restored = new ReportFile(other.Path, Job, TimeProvider.System);
        Commit(restored, 3);
        Drop(restored, 5);
        restored.End(succeeded: true, "done", folder);

        Assert.Equal(
            ["ada was dropped from rounds 1 to 2, 5: it was disconnected."],
            RunReport.Read(other.File(RunReport.FileName))!.Warnings
        );

        static void Drop(ReportFile report, params ulong[] rounds)
        {
            foreach (var round in rounds.Select(number => new Round(number)))
            {
                report.On(new CoordinatorEvent.Dropped(round, default, "ada", OutCause.Left, "left"));
                report.On(new CoordinatorEvent.Aborted(round, "too few"));
            }
        }
    }

    /// <summary>The second server received round 2 from the first and coordinated round 3 itself.</summary>
    [Fact]
    public void Report_OfAServerThatTakesOver_HasTheRoundsOfTheOneBefore()
    {
        using var other = new TemporaryFolder();
        using var folder = RunFolder.Create(other.Path, Some.Job(), Entries.Start, 0.5);
        var here = New();
        var there = new ReportFile(other.Path, Job, TimeProvider.System);
        here.Tell = news => there.Take(RunReport.Parse(news.ToJson()));
        here.On(new CoordinatorEvent.LeadersSeated(Some.Leaders(0, 1), TimeSpan.FromSeconds(2)));
        here.On(new CoordinatorEvent.Reorganising(new Round(1), new Term(2), new Slot(1)));
        Commit(here, 1, 2);
        here.Flush();
        Commit(there, 3);
        there.End(succeeded: true, "3 rounds committed", folder);

        var report = RunReport.Read(other.File(RunReport.FileName))!;
        Assert.Equal([1ul, 2, 3], report.Rounds.Select(r => r.Round));
        Assert.Equal((2.0, 1ul), (report.ElectionSeconds, Assert.Single(report.Reorganisations).Round));
    }

    [Fact]
    public async Task Report_OfARunUnderWay_IsWrittenSoon()
    {
        var file = New();
        Commit(file, 1);
        using var late = new CancellationTokenSource(Timeouts.Hang);
        while (!File.Exists(Path))
        {
            await Task.Delay(10, late.Token);
        }

        Assert.Equal((RunReport.UnderWay, 1), (Read().Reason, Read().Rounds.Count));
    }

    /// <summary>The clock is frozen, so the later rows are only in the log.</summary>
    [Fact]
    public void Report_OfAProcessThatIsKilled_HasEveryRoundAndDroppedParty()
    {
        var killed = new ReportFile(Folder.Path, Job, new FakeTimeProvider());
        Commit(killed, 1);
        killed.Flush();
        killed.On(new CoordinatorEvent.Dropped(new Round(2), default, "ada", OutCause.Left, "left"));
        killed.On(new RoundReport(new Round(2), 4, 3, 2, 0.5, 0.25, 0.75, double.NaN, double.NaN, 0, default));
        var resumed = new DroppedParties();

        resumed.Record(new CoordinatorEvent.Dropped(new Round(3), default, "ada", OutCause.Left, "left"));

        Assert.Equal([1ul, 2], Read().Rounds.Select(r => r.Round));
        Assert.Equal([2ul, 3], Assert.Single(resumed.WithEarlier(Folder.Path)).Rounds);
        killed.Flush();
    }

    /// <summary>A foreign file is preserved and does not block the run.</summary>
    [Fact]
    public void Report_WhereSomethingElseIs_PutsThatAside()
    {
        File.WriteAllText(Path, "my notes");
        using var folder = RunFolder.Create(Folder.Path, Some.Job(), Entries.Start, 0.5);
        var file = New();
        Commit(file, 1);
        file.End(succeeded: true, "done", folder);
        Assert.Equal(("my notes", "done"), (File.ReadAllText($"{Path}.unreadable"), Read().Reason));
    }

    /// <summary>A pending write must not happen after the end: the folder may be deleted or reused.</summary>
    [Fact]
    public void Report_OfARunThatHasEnded_IsNotWrittenAgain()
    {
        using var folder = RunFolder.Create(Folder.Path, Some.Job(), Entries.Start, 0.5);
        var clock = new LateClock();
        var file = new ReportFile(Folder.Path, Job, clock);
        Commit(file, 1);
        Assert.True(SpinWait.SpinUntil(() => File.Exists(Path), Timeouts.Hang));
        Commit(file, 2);
        file.End(succeeded: true, "done", folder);
        File.Delete(Path);
        Assert.True(clock.IsLate);
        Assert.False(SpinWait.SpinUntil(() => File.Exists(Path), TimeSpan.FromMilliseconds(100)));
    }

    /// <summary>The clock is frozen, so only the final flush can write the last round.</summary>
    [Fact]
    public async Task Report_OfARunThatCrashes_IsWrittenBeforeItsEndIsKnown()
    {
        using var folder = RunFolder.Create(Folder.Path, Some.Job(), Entries.Start, 0.5);
        var file = new ReportFile(Folder.Path, Job, new FakeTimeProvider());
        Commit(file, 1);
        Assert.True(SpinWait.SpinUntil(() => File.Exists(Path), Timeouts.Hang));
        Commit(file, 2);
        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            file.UntilEndAsync(Task.FromException<(bool, string)>(new InvalidOperationException()), folder)
        );
        Assert.Equal([1ul, 2], Read().Rounds.Select(r => r.Round));
    }

    private static void Commit(IRunObserver file, params ulong[] rounds)
    {
        foreach (ulong round in rounds)
        {
            file.On(new CoordinatorEvent.RoundStarted(Some.Spec(round: round)));
            file.On(new RoundReport(new Round(round), 4, 4, 2, 0.5, 0.25, 0.75, double.NaN, double.NaN, 0, default));
        }
    }

    private ReportFile New() => new(Folder.Path, Job, TimeProvider.System);

    private RunReport Read() => RunReport.Read(Path)!;

    /// <summary>A frozen clock. Fires its timers during another write of the report, when that reads the time.</summary>
    private sealed class LateClock : TimeProvider
    {
        private Action? _timer;

        public bool IsLate { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _timer = () => callback(state);
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
        }

        public override long GetTimestamp()
        {
            if (Interlocked.Exchange(ref _timer, null) is { } goOff)
            {
                IsLate = true;
                goOff();
                Thread.Sleep(50);
            }

            return 0;
        }
    }
}
