using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Storage;
using DemoFl.Relay;

namespace DemoFl.Coordinator.Reports;

/// <summary>
/// Maintains the report in a run folder, extending any existing one. Logs each addition at once, and writes the whole shortly after
/// every round and at the end. A failed write may lose report rows but never fails the run. Thread-safe.
/// </summary>
/// <param name="folder">The run folder.</param>
/// <param name="job">The job's settings by key.</param>
/// <param name="clock">Times the writes.</param>
internal sealed class ReportFile(string folder, IReadOnlyDictionary<string, string> job, TimeProvider clock) : IRunObserver
{
    /// <summary>Keeps an addition within the size of a consensus log entry.</summary>
    private const int DroppedPerNews = 4;

    private const int MaxNewsBytes = 16 * 1024;

    /// <summary>An addition has a subject and three copies of a text, at up to six bytes a character.</summary>
    private const int ShortenedLength = 600;

    private readonly Lock _gate = new();
    private readonly ReportDisk _disk = new(Path.Combine(folder, RunReport.FileName), clock);
    private readonly Reorganisations _reorganisations = new();
    private readonly List<ReportedRound> _rounds = [];
    private readonly DroppedParties _dropped = new();
    private readonly List<DroppedRow> _untold = [];
    private RunReport? _report;
    private int _told;
    private bool _hasBegunLog;

    /// <summary>Receives each round's additions, for replication to the run's other servers.</summary>
    public Action<RunReport>? Tell { get; set; }

    /// <summary>Counts the run's committed rounds at a cluster's server, which has no rows for those that it missed.</summary>
    internal Func<int>? CommittedRounds { get; init; }

    /// <summary>Whether the report says that the run has succeeded. A resumed run withdraws that with its first event.</summary>
    internal bool HasSucceeded
    {
        get
        {
            lock (_gate)
            {
                return Known().Succeeded;
            }
        }
    }

    /// <summary>Chains another observer after this one.</summary>
    public IRunObserver And(IRunObserver next) => new ObserverPair(this, next);

    /// <summary>The same, and records the job's test set.</summary>
    /// <exception cref="InvalidDataException">It is not that of the earlier rounds.</exception>
    internal IRunObserver And(IRunObserver next, Job run) =>
        run is { HasTestFile: true, HeldOut: { } examples } ? new TestSetWatch(examples, this, And(next)) : And(next);

    /// <summary>The recorded digest of the test set, or null.</summary>
    internal string? TestSet
    {
        get
        {
            lock (_gate)
            {
                return Known().TestSet;
            }
        }
    }

    internal void RecordTestSet(string digest) => Share(new RunReport { TestSet = digest });

    public void On(CoordinatorEvent happened)
    {
        if (happened is CoordinatorEvent.Dropped dropped)
        {
            Add(DroppedRow.Of(dropped));
        }
        else if (
            happened is CoordinatorEvent.Committed or CoordinatorEvent.Evaluated or CoordinatorEvent.Calibrated or CoordinatorEvent.Aborted
        )
        {
            TellDropped();
        }

        if (happened is CoordinatorEvent.Evaluated evaluated)
        {
            Share(new RunReport { Evaluations = [EvaluationRow.Of(evaluated)] });
        }

        if (RunLine.Of(happened) is not { } line)
        {
            return;
        }

        if (happened is not CoordinatorEvent.Warning { IsSummary: true } && RunLine.DiagnosticOf(line) is { } diagnostic)
        {
            Add(diagnostic);
        }

        lock (_gate)
        {
            GoOn();
            var report = Known();
            _reorganisations.On(line);
            _report = happened switch
            {
                CoordinatorEvent.LeadersSeated m => report with { ElectionSeconds = m.Took.TotalSeconds },
                CoordinatorEvent.KeysReady m => report with { KeySeconds = m.Took.TotalSeconds },
                _ => report,
            };
            if (happened is CoordinatorEvent.RoundStarted { Spec.Round.Value: var round })
            {
                BeginLog();

                // Drop rows from this round on: the run may have been restored to an earlier state.
                _rounds.RemoveAll(r => r.Round >= round);
                _dropped.ForgetFrom(round);
                _report = _report with
                {
                    Reorganisations = [.. _report.Reorganisations.Where(r => r.Round < round)],
                    Evaluations = [.. _report.Evaluations.Where(e => e.Round < round)],
                };
            }
        }
    }

    public void On(RoundReport report)
    {
        RunReport news;
        bool hasNewSites;
        lock (_gate)
        {
            var row = ReportedRound.Of(report) with { Sampled = report.Sampled };
            var known = Known();
            news = new RunReport
            {
                ElectionSeconds = known.ElectionSeconds,
                KeySeconds = known.KeySeconds,
                Reorganisations = [.. _reorganisations.Rows.TakeWhile(r => r.Round <= row.Round).Skip(_told)],
                Rounds = [row],
                Guarantee = report.Guarantee,
            };
            _report = known with { Guarantee = report.Guarantee ?? known.Guarantee };
            hasNewSites = report.Sites is not null && report.Sites != known.Sites;
            _told += news.Reorganisations.Count;
            _disk.Append(news);
            Add(row);
        }

        Tell?.Invoke(news);
        if (hasNewSites)
        {
            Share(new RunReport { Sites = report.Sites });
        }
    }

    /// <summary>Marks the run as in progress, clearing any earlier outcome.</summary>
    public void GoOn()
    {
        lock (_gate)
        {
            _report = Known() with { Job = job, Succeeded = false, Reason = RunReport.UnderWay };
        }
    }

    /// <summary>Merges additions from another server's report.</summary>
    public void Take(RunReport news)
    {
        lock (_gate)
        {
            var known = Known();
            _report = known.WithDiagnostics(news.Findings) with
            {
                ElectionSeconds = news.ElectionSeconds,
                KeySeconds = news.KeySeconds,
                Guarantee = news.Guarantee ?? known.Guarantee,
                Sites = news.Sites ?? known.Sites,
                TestSet = news.TestSet ?? known.TestSet,
                Evaluations = [.. known.Evaluations.UnionBy(news.Evaluations, e => e.Round)],
                Reorganisations =
                [
                    .. known.Reorganisations,
                    .. news.Reorganisations.Except(known.Reorganisations).Except(_reorganisations.Rows),
                ],
            };
            foreach (var row in news.Rounds)
            {
                Add(row);
            }

            _dropped.Add(news.Dropped);
            _disk.Append(news);
            _disk.WriteSoon(Snapshot);
        }
    }

    /// <summary>Waits for the run to end and records its outcome.</summary>
    /// <param name="run">The run.</param>
    /// <param name="models">The folder with the last and best models.</param>
    public async Task<(bool Succeeded, string Reason)> UntilEndAsync(Task<(bool Succeeded, string Reason)> run, RunFolder models)
    {
        try
        {
            var (succeeded, reason) = await run;
            End(succeeded, reason, models);
            return (succeeded, reason);
        }
        catch (IOException e) when (e is not OutdatedRunException)
        {
            End(succeeded: false, e.Message, models);
            throw;
        }
        finally
        {
            // Flush now, because nothing may be written after the folder is released.
            _disk.Flush();
        }
    }

    /// <summary>Records that the run finished or was stopped.</summary>
    /// <param name="succeeded">Whether the run succeeded.</param>
    /// <param name="reason">Why it ended.</param>
    /// <param name="models">The folder with the last and best models.</param>
    public void End(bool succeeded, string reason, RunFolder models)
    {
        lock (_gate)
        {
            var known = succeeded ? Known().Without(TrainingCodes.FitInterrupted) : Known();
            _report = known.Without(TrainingCodes.ReportIncomplete) with
            {
                Job = job,
                Succeeded = succeeded,
                Reason = reason,
                Checkpoint = models.NewestCheckpoint,
                Best = models.Best.Path,
                BestRound = models.Best.Round?.Value,
            };
            if (MissingRounds(models) is { } notice)
            {
                _report = _report.WithDiagnostics([TrainingCodes.ReportIncomplete.Of(notice)]);
            }
        }

        _disk.WriteLast(Snapshot);
    }

    /// <summary>Completes a pending write now.</summary>
    internal void Flush() => _disk.Flush();

    internal static string LackOf(int missing, int all) =>
        $"the report lacks the metrics of {missing} of {all} committed rounds, as after a crash. The result includes those rounds.";

    /// <summary>A replicated query also commits each <see cref="Rewind"/>, which has no row.</summary>
    private string? MissingRounds(RunFolder models)
    {
        bool isReplicated = CommittedRounds is not null;
        int all = CommittedRounds?.Invoke() ?? models.CommittedRounds;
        int missing = all - _rounds.Count;
        if (missing <= 0 || (isReplicated && !models.HasModel))
        {
            return null;
        }

        return isReplicated && models.Best.Path is not null
            ? $"this server missed the metrics of {missing} of {all} rounds, which may have the best model."
            : LackOf(missing, all);
    }

    /// <summary>The log must exist before the first commit, because it tells a resumed run of a crash.</summary>
    private void BeginLog()
    {
        if (!_hasBegunLog)
        {
            _hasBegunLog = true;
            _disk.Append(new RunReport());
        }
    }

    private RunReport Known()
    {
        if (_report is null)
        {
            _report = _disk.Read();
            _rounds.AddRange(_report.Rounds);
            _dropped.Add(_report.Dropped);
        }

        return _report;
    }

    private void Add(DroppedRow row)
    {
        lock (_gate)
        {
            Known();
            _dropped.Add([row]);
            _untold.Add(row);
            _disk.Append(new RunReport { Dropped = [row] });
            _disk.WriteSoon(Snapshot);
        }
    }

    private void TellDropped()
    {
        RunReport[] news;
        lock (_gate)
        {
            var times = new RunReport { ElectionSeconds = Known().ElectionSeconds, KeySeconds = Known().KeySeconds };
            news = [.. _untold.Chunk(DroppedPerNews).Select(rows => times with { Dropped = rows })];
            _untold.Clear();
        }

        Array.ForEach(news, part => Tell?.Invoke(part));
    }

    private void Add(Diagnostic diagnostic)
    {
        if (NewsOf(diagnostic).ToJson().Length > MaxNewsBytes)
        {
            diagnostic = diagnostic with { Subject = Shortened(diagnostic.Subject), Text = Shortened(diagnostic.Text) };
        }

        lock (_gate)
        {
            if (Known().Findings.Any(known => known.Key == diagnostic.Key))
            {
                return;
            }
        }

        Share(NewsOf(diagnostic));
    }

    private static RunReport NewsOf(Diagnostic diagnostic) => new RunReport().WithDiagnostics([diagnostic]);

    private static string Shortened(string text)
    {
        if (text.Length <= ShortenedLength)
        {
            return text;
        }

        int end = char.IsLowSurrogate(text[ShortenedLength]) ? ShortenedLength - 1 : ShortenedLength;
        return $"{text[..end]}...";
    }

    private void Share(RunReport news)
    {
        lock (_gate)
        {
            news = news with { ElectionSeconds = Known().ElectionSeconds, KeySeconds = Known().KeySeconds };
            Take(news);
        }

        Tell?.Invoke(news);
    }

    private void Add(ReportedRound row)
    {
        int before = _rounds.FindLastIndex(r => r.Round <= row.Round);
        if (before >= 0 && _rounds[before].Round == row.Round)
        {
            _rounds[before] = row;
        }
        else
        {
            _rounds.Insert(before + 1, row);
        }

        _disk.WriteSoon(Snapshot);
    }

    private RunReport Snapshot()
    {
        lock (_gate)
        {
            return _report! with
            {
                Rounds = [.. _rounds],
                Reorganisations = [.. _report.Reorganisations, .. _reorganisations.Rows],
                Dropped = _dropped.Rows,
            };
        }
    }
}
