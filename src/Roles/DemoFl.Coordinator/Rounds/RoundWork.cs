using DemoFl.Coordinator.Calls;
using DemoFl.Coordinator.Checks;
using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Storage;
using DemoFl.Coordinator.Vectors;
using DemoFl.Learning;
using DemoFl.Relay;
using DemoFl.Wire;
using Microsoft.Extensions.Logging;

namespace DemoFl.Coordinator.Rounds;

/// <summary>
/// The long work of a round, off the loop: adding vectors up, making closing and commit durable, evaluating. One piece at a time, in the
/// order asked. Its results come back as inputs; an I/O error ends the process, because what could not be made durable must not be told.
/// </summary>
internal sealed class RoundWork(
    Job job, IDurableRun durable, VectorIntake vectors, TrafficMeter traffic, RunProgress progress, IRunObserver observer, ILogger<RoundWork> logger)
{
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource<Exception> _fatal = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _work = Task.CompletedTask;
    private Task _evaluation = Task.CompletedTask;
    private readonly IRoundSubject _subject = job.Definition.CreateRounds();
    private SubjectState _state = job.Definition.Restore(progress);
    private RoundFacts? _committed;
    private Aggregate? _closing = progress.ClosingSum;
    private Release? _release;
    private readonly RoundCosts _costs = new(traffic);
    private readonly DiagnosticEvents _diagnostics = new();
    private Clipping? _clipping;
    private Participation? _participation;

    /// <summary>What parties answer now: the newest committed model.</summary>
    public ModelSnapshot Model { get; private set; } = progress.Model!;

    /// <summary>The source of a driven job's questions; null for other jobs.</summary>
    internal CallFeed? Calls { get; init; }

    /// <summary>The broadcast of the open round. A driven job's state has totals, so its parties get only the call.</summary>
    internal ModelSnapshot? Content => Calls is null ? Model : Calls.Content;

    /// <summary>The progress after the newest commit; null if the task counts protocol rounds.</summary>
    internal TaskProgress? Progress { get; private set; } = job.Definition.CreateRounds().ProgressOf(job.Definition.Restore(progress));

    /// <summary>The newest opened round as the job's <c>rounds</c> count it, or its model's round if it evaluates; or null.</summary>
    internal ulong? JobRound { get; private set; }

    /// <summary>Whether a sum has been committed since the run's start or its last <see cref="Rewind"/>.</summary>
    internal bool HasSums => _committed is not null || progress.LastCommit?.IsRewind() == false;

    /// <summary>The newest evaluated round.</summary>
    public RoundReport? Latest { get; private set; }

    /// <inheritdoc cref="RoundReport.Guarantee"/>
    internal JobGuarantee? Guarantee { get; set; }

    /// <summary>Completes with what makes it impossible to go on; cancelled where another coordinates by now.</summary>
    public Task<Exception> Fatal => _fatal.Task;

    /// <summary>The checks that warn the analyst, or null for none.</summary>
    internal TrainingChecks? Checks { get; init; }

    /// <summary>Null for a resumed run, whose files already use the space that the check would ask for.</summary>
    internal DiskCheck? Disk { get; set; }

    /// <summary>Names the parties of a query, and the members that are missing; null for other jobs.</summary>
    internal Func<IEnumerable<NodeId>, Participation>? ParticipationOf { get; set; }

    /// <summary>The run's stored parties, which the loop sets before any sum that depends on them.</summary>
    internal PartyRecord? Parties { get; set; } = progress.Parties;

    /// <summary>Follows the sites of a model; null for other jobs.</summary>
    internal ModelAttendance? Attendance { get; set; }

    /// <summary>The names of the run's parties; null if the host knows none.</summary>
    internal IPartyNames? Names { get; set; }

    /// <summary>Whether the report lists the parties of each training round.</summary>
    internal bool NamesSample { get; init; }

    /// <summary>Stores the parties' own figures ahead of a commit, and gives <see cref="RoundFacts.FiguresBytes"/>; or null.</summary>
    internal Func<PartySet, long>? StoreFigures { get; init; }

    /// <summary>Takes a round that has opened.</summary>
    internal void Opened(RoundOrder order, LeaderSet? leaders) => Warn(Disk?.Check(order, leaders));

    /// <summary>Takes the end of a run that was stopped or has failed.</summary>
    internal void Interrupted() => Enqueue(() =>
    {
        Warn(Checks?.OnInterrupted(_state));
        return ValueTask.CompletedTask;
    });

    /// <summary>Ends the run because of a write that failed elsewhere.</summary>
    internal void Fail(IOException failure) => _fatal.TrySetResult(failure);

    /// <summary>Judges what the last process of this run committed: it may have died before it did.</summary>
    public void Begin()
    {
        if (progress.LastCommit is { } commit)
        {
            var (round, state, model) = (new Round(commit.Round), _state, Model);
            EvaluateNext(() => Consider(round, model, _subject.Show(state)));
            if (RoundFacts.In(commit) is { } facts && ReportLog.HasLost(durable.Folder, commit))
            {
                ReportAgain(commit, facts);
            }
        }
    }

    public void On(CoordinatorEvent happened)
    {
        _costs.On(happened);
        Calls?.On(happened);
        if (happened is CoordinatorEvent.RoundStarted { Spec: var opened } && Progress is { CountsRounds: true } done)
        {
            JobRound = (ulong)Math.Min(opened.EvaluatesModel ? done.Done : done.Done + 1, done.Total);
        }

        if (happened is CoordinatorEvent.Committed committed)
        {
            var (state, model, clipping) = (_state, Model, _clipping);
            var (count, calibration, repeats) = _costs.Reading;
            var facts = _committed! with { Seconds = (committed.Took + calibration).TotalSeconds, Traffic = count, Repeats = repeats };
            var (guarantee, sites) = (Guarantee, Attendance?.Sites);
            EvaluateNext(() =>
                Publish(Report(committed, facts, state, model) with { Clipping = clipping, Guarantee = guarantee, Sites = sites }));
        }
    }

    public void PrepareClosing(CoordinatorEffect.PrepareClosing effect, Func<CoordinatorInput, ValueTask> post)
    {
        // Here and not in the work: by the time it runs, the round may have been aborted and closed.
        var uploads = vectors.UploadsOf(effect.Spec.Round, effect.Intersection);
        var sum = vectors.SumOfUploads(effect.Spec.Round);
        Enqueue(effect.Spec.Round, post, () => CloseAsync(effect, uploads, sum));
    }

    public void Commit(CoordinatorEffect.CommitRound effect, Func<CoordinatorInput, ValueTask> post)
    {
        var sums = vectors.SumsOf(effect.Spec.Round);
        var evaluation = _evaluation;
        Enqueue(effect.Spec.Round, post, () => CommitAsync(effect, sums), evaluation);
    }

    /// <summary>Commits a sum that a simulation has computed without the protocol.</summary>
    internal void Commit(RoundOrder order, PartySet intersection, RoundSum sum, Func<CoordinatorInput, ValueTask> post) =>
        Enqueue(order.Round, post, () => CommitAsync(order, intersection, sum), _evaluation);

    /// <summary>Takes no more vectors for the round and frees them when the work that may still read them is done.</summary>
    public void Discard(Round round)
    {
        var closed = vectors.Close(round);
        Enqueue(() =>
        {
            _release?.End();
            (_closing, _release) = (null, null);
            closed?.Dispose();
            durable.Forget(round);
            return ValueTask.CompletedTask;
        });
    }

    /// <summary>Waits for what is under way.</summary>
    public async Task FinishAsync()
    {
        await _work;
        await _evaluation;
    }

    private async Task<CoordinatorInput> CloseAsync(CoordinatorEffect.PrepareClosing effect, IReadOnlyList<ReceivedVector> uploads, UploadSum? sum)
    {
        if (_release?.End() == true)
        {
            // Sums of an earlier attempt are in it.
            sum?.Restart();
        }

        _release = null;
        _closing = sum is null ? Aggregate.OfUploads(effect.Spec, uploads) : await sum.OfAsync(uploads);

        // A calibration is of no use after a restart: parties keep their updates only while they stay connected.
        // An immediate round has no release to resume.
        bool awaitsRelease = effect.Leaders is not null && effect.Spec.Path != ReleasePath.Immediate;
        if (awaitsRelease && !effect.Spec.IsCalibration() && _closing is RingAggregate ring)
        {
            await durable.KeepAsync(effect, ring);
        }

        if (_closing is RingAggregate masked)
        {
            vectors.AddSumsTo(effect.Spec.Round, _release = new Release(effect.Attempt, masked.Vector));
        }

        return new CoordinatorInput.ClosingPrepared(effect.Spec.Round, effect.Attempt);
    }

    private async Task<CoordinatorInput> CommitAsync(CoordinatorEffect.CommitRound effect, IReadOnlyList<ReceivedVector> sums)
    {
        var check = new SumCheck(effect.Spec, job.Definition.Task.IsBuiltIn, finding => Warn(finding));
        var sum = check.Verified(_closing!.Plus(sums).Over(effect.Intersection.Count));
        return await CommitAsync(effect.Spec, effect.Intersection, sum);
    }

    private async Task<CoordinatorInput> CommitAsync(RoundOrder order, PartySet intersection, RoundSum sum)
    {
        var before = _state;
        int parties = intersection.Count;
        Checks?.OnSum(order, sum with { Answers = [.. sum.Answers.Where(answer => answer is not CorruptAnswer)] });
        sum = sum with { PartyIds = intersection.Contributions.Select(c => c.Party), Names = Names };
        var step = _subject.Take(before, order, sum with { Call = Calls?.Asked });
        var next = _subject.Next(step.State);
        var findings = Checks?.BeforeCommit(order, intersection, before, step, next) ?? [];
        var commit = job.Definition.CommitOf(order.Round, parties, step);
        var facts = FactsOf(order, intersection, step, findings);
        if (durable.KeepsFacts)
        {
            commit.Record.Facts = facts.ToBytes();
        }

        if (ParticipationOf is { } describe)
        {
            // A query keeps its parties, or loses some. The reasons are those at the time at which a member was left out.
            var known = _participation ?? Participation.In(progress.LastCommit);
            _participation = known?.Asked.Length == parties ? known : describe(intersection.Contributions.Select(c => c.Party));
            commit.Record.Beside = _participation.SettledAs(Parties).ToBytes();
        }

        var (best, received) = (Task.CompletedTask, Model);
        if (commit.Received is var (round, quality))
        {
            // The parties evaluated the model that they received. It is saved beside the checkpoint, before the commit replaces it.
            best = HeavyWork.OnThreadOfItsOwn(() => durable.Consider(round, received, quality));
        }

        var model = new ModelSnapshot(step.State, Model);
        try
        {
            await durable.CommitAsync(commit.Record, intersection, model, commit.Moments, best);
        }
        finally
        {
            // Nothing may still write to the folder when a failure ends the run.
            await best.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        Model = model;
        _state = step.State;
        _committed = facts;
        _clipping = step.Clipping;
        Progress = _subject.ProgressOf(step.State);
        Attendance?.Add(intersection.Contributions.Select(c => c.Party));
        Warn(step.Diagnostics);
        Warn(findings);
        Calls?.Committed(model);

        // Parties hear this hash, and could find a small total from that of its file.
        var announced = Calls is null ? model.Hash : order.Content;
        return new CoordinatorInput.CommitDone(order.Round, announced, step.Totals, next) { Notice = step.Notice };
    }

    /// <summary>Work that is answered by an input, also when what came in is of no use.</summary>
    private void Enqueue(Round round, Func<CoordinatorInput, ValueTask> post, Func<Task<CoordinatorInput>> work, Task? after = null) => Enqueue(async () =>
    {
        // One evaluation at a time may lag behind: each holds a model.
        await (after ?? Task.CompletedTask);
        CoordinatorInput answer;
        try
        {
            answer = await await HeavyWork.OnThreadOfItsOwn(work);
        }
        catch (RescaleException e)
        {
            answer = new CoordinatorInput.Rescaled(round, e.Limits) { Contributors = e.Contributors };
        }
        catch (UnusableSumException e) when (e.Told is { } told)
        {
            // The user's error is the subject, so that another one is no repeat.
            Warn(TrainingCodes.StrategyFailed.Of(subject: e.Message, e.Message));
            answer = new CoordinatorInput.CommitFailed(round, told);
        }
        catch (Exception e) when (e is UnusableSumException or InvalidDataException)
        {
            Log.CommitFailed(logger, round, job.Submission.IsRestricted ? "the private job's log says why" : e.Message);
            answer = new CoordinatorInput.CommitFailed(round, e.Message) { EndsRun = e is UnusableSumException { EndsRun: true } };
        }

        await post(answer);
    });

    private void Enqueue(Func<ValueTask> work)
    {
        lock (_gate)
        {
            _work = RunAfterAsync(_work, work);
        }
    }

    /// <summary>Never throws: what goes wrong here is fatal, and nothing is done after it.</summary>
    private async Task RunAfterAsync(Task earlier, Func<ValueTask> work)
    {
        await earlier;
        await Task.Yield();
        if (_fatal.Task.IsCompleted)
        {
            return;
        }

        try
        {
            await work();
        }
        catch (OperationCanceledException)
        {
            // Another coordinates by now: what was to be kept is that one's to decide, and nothing is done after it here.
            _fatal.TrySetCanceled();
        }
        catch (Exception e)
        {
            Log.Fatal(logger, e.Message, e);
            _fatal.TrySetResult(e);
        }
    }

    private void EvaluateNext(Action work) => _evaluation = RunAfterAsync(_evaluation, async () => await HeavyWork.OnThreadOfItsOwn(work));

    private RoundFacts FactsOf(RoundOrder order, PartySet intersection, SubjectStep step, Diagnostic[] findings)
    {
        var (count, _, repeats) = _costs.Reading;
        var ending = step.Notice ?? RoundEvents.OfCommit(order, intersection.Count, step.Totals, _costs.Elapsed);
        return RoundFacts.Of(order) with
        {
            Seconds = _costs.Elapsed.TotalSeconds,
            Traffic = count,
            Repeats = repeats,
            Sampled = NamesSample && !order.EvaluatesModel ? NamesOf(intersection) : null,
            Clipping = step.Clipping is { } clipping ? ClippingRow.Of(clipping) : null,
            EvaluatedIndex = (ending as CoordinatorEvent.Evaluated)?.Index,
            Diagnostics = [.. step.Diagnostics, .. findings],
            FiguresBytes = StoreFigures?.Invoke(intersection),
        };
    }

    /// <summary>Null if a restart has lost one of the names.</summary>
    private string[]? NamesOf(PartySet parties)
    {
        var known = parties.Contributions.Select(c => Names?.NameOf(c.Party)).OfType<string>();
        string[] names = [.. known.Order(StringComparer.Ordinal)];
        return names.Length == parties.Count ? names : null;
    }

    /// <summary>Reports the last commit of a process that died before it could. No earlier one is lost, because a commit waits.</summary>
    private void ReportAgain(V1.RoundCommittedRecord commit, RoundFacts facts)
    {
        var round = new Round(commit.Round);
        int parties = (int)commit.Parties;
        var totals = Records.FromWire(commit.Totals);
        bool isEvaluation = commit.History is { Evaluation: true };
        Warn(facts.Diagnostics);
        if (facts.EvaluatedIndex is { } index)
        {
            observer.On(new CoordinatorEvent.Evaluated(round, index, parties, totals) { IsInTraining = !isEvaluation });
        }

        if (!isEvaluation)
        {
            var committed = new CoordinatorEvent.Committed(round, facts.Selected, parties, totals, TimeSpan.FromSeconds(facts.Seconds));
            var (state, model) = (_state, Model);
            EvaluateNext(() => Publish(Report(committed, facts, state, model) with { Clipping = facts.Clipping?.ToClipping() }));
        }
    }

    private RoundReport Report(CoordinatorEvent.Committed committed, RoundFacts facts, SubjectState state, ModelSnapshot model)
    {
        var report = _subject.Show(state);
        Consider(committed.Round, model, report);
        var (totals, training) = (committed.Totals, Judgement.OfParties(committed.Totals));
        double clippedShare = (double)totals.Clipped / ((double)committed.Intersection * facts.Length);
        return new RoundReport(
            committed.Round, committed.Selected, committed.Intersection, job.Rules.EffectiveLeaders, facts.Seconds, report.HeldOut.Loss,
            report.HeldOut.Accuracy, training.Loss, training.Accuracy, clippedShare, facts.Traffic, facts.Stage)
        {
            Subject = facts.Subject, Plot = report.Plot, Drawing = report.Drawing,
            IsValidation = totals.Source == MetricSource.Validation, Metrics = totals.Metrics, Progress = _subject.ProgressOf(state),
            IsAsReceived = totals.IsAsReceived,
            IsExact = facts.IsExact,
            Repeats = facts.Repeats,
            Sampled = facts.Sampled,
        };
    }

    private void Warn(params IEnumerable<Diagnostic?> diagnostics)
    {
        foreach (var happened in _diagnostics.NewEvents(diagnostics))
        {
            observer.On(happened);
        }
    }

    private void Publish(RoundReport report)
    {
        // A cap that is the same in every round is reported once.
        if (report.Clipping is { } clipping
            && (clipping.Values > 0 || Latest?.Clipping is not { } last || last.ExcessExamples != clipping.ExcessExamples))
        {
            bool hasNewCap = clipping.ExcessExamples != 0 && clipping.ExcessExamples != Latest?.Clipping?.ExcessExamples;
            clipping = clipping with { IsHarmless = clipping.IsHarmless && !hasNewCap };
            observer.On(new CoordinatorEvent.Clipped(report.Round, clipping) { JobRound = (ulong?)report.Progress?.Done });
        }

        Latest = report;
        observer.On(report);
    }

    private void Consider(Round round, ModelSnapshot model, SubjectReport report)
    {
        if (report.Quality is { } quality)
        {
            durable.Consider(round, model, quality);
        }
    }
}
