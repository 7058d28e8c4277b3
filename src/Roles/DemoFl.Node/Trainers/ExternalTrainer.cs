using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;
using Grpc.Health.V1;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;

namespace DemoFl.Node.Trainers;

/// <summary>
/// Trains in a process of the owner's own that serves <c>demofl.v1.Trainer</c> (protos/demofl/v1/trainer.proto). That process may be stopped and
/// started as its owner likes: a round that it misses is missed, and the next one asks it again.
/// </summary>
/// <param name="party">The node's name.</param>
/// <param name="address">Where the trainer listens; nothing is sent yet.</param>
/// <param name="logger">For what a trainer did not do.</param>
/// <param name="clock">The system's without.</param>
internal sealed class ExternalTrainer(string party, TrainerAddress address, ILogger<ExternalTrainer> logger, TimeProvider? clock = null)
    : ITrainer, IValidator, IAnswersSubjects, IDisposable
{
    /// <summary>How long a trainer may take to say what it is.</summary>
    public static readonly TimeSpan DescribeDeadline = TimeSpan.FromSeconds(10);

    /// <summary>The same before an evaluation, which needs the answer. A script starts again for each model.</summary>
    private static readonly TimeSpan EvaluationDescribeDeadline = TimeSpan.FromMinutes(10);

    private const string ServiceName = "demofl.v1.Trainer";
    private const string MetricsKey = "metrics";
    private const string RuleKey = "rule";

    /// <summary>Stands for the words of a job's code, which may quote the data and so must not reach the node's output.</summary>
    private const string CodeFailed = "the job's code failed; its output is on the owner's page";
    private const string DoesNotMeasure =
        "the federation standardises its columns, and its trainer does not say that it can measure them; see docs/guides/schemas.md, or start this node with --data";
    private const string DoesNotClip =
        "the job has differential privacy per record, and its trainer does not compute per-example gradients; use PyTorchTrainer, or set "
        + "unit to owner in the job";

    private static readonly TimeSpan CheckDeadline = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(200);

    private readonly TimeProvider _clock = clock ?? TimeProvider.System;
    private readonly RoundDiagnostics _diagnostics = new(logger);
    private readonly HashSet<string> _metricsOfJob = [];
    private GrpcChannel? _channel;
    private object? _opening;
    private JobTerms? _job;
    private TrainerRequests? _requests;
    private (RunId Run, Hash256 Model)? _lastCommit;
    private FixedColumns? _columns;
    private bool _measures;
    private bool _onlyStreams;

    /// <inheritdoc/>
    public bool HasValidationData { get; private set; }

    /// <summary>The privacy budget of the trainer's data; null if it is not tracked. Set it before the node joins.</summary>
    public SpendingRule? Spending { get; set; }

    /// <summary>The number of other jobs after which the trainer still has its state of the one that it was last asked about.</summary>
    internal uint KeptJobs { get; private set; }

    IReadOnlyDictionary<string, IPartySubject> IAnswersSubjects.Subjects => _job?.Noise is null
        ? new Dictionary<string, IPartySubject>()
        : new() { [TrainingDeclarations.PrivateTrainer.Subject] = new PrivateTrainerParty(this, _job.Dimension) };

    /// <summary>The process of a job's own code; null for a trainer that the owner starts.</summary>
    internal ITrainerProcess? Process { get; init; }

    /// <summary>The runs in which this party has trained. Set it before the node joins.</summary>
    internal TrainedRuns Trained { get; set; } = new();

    /// <summary>The hash of the newest committed model, or null.</summary>
    internal Hash256? LastModel => _lastCommit?.Model;

    /// <summary>Opened at its first use, because a trainer in this process needs none.</summary>
    private GrpcChannel Channel => LazyInitializer.EnsureInitialized(ref _channel, ref _opening, address.Open);

    private Trainer.TrainerClient Client => new(new GuardedInvoker(Channel));

    /// <summary>
    /// What a round leaves for training: all of its upload deadline but a tenth, at most 5 s, in which the update is masked and sent.
    /// </summary>
    public static TimeSpan TrainingTime(TimeSpan uploadDeadline) => uploadDeadline - TimeSpan.FromTicks(
        Math.Min(uploadDeadline.Ticks / 10, TimeSpan.FromSeconds(5).Ticks));

    /// <summary>Waits until the trainer is ready, so that a wrong address is known before the federation is.</summary>
    /// <exception cref="TrainerException">It was not, within <paramref name="patience"/>.</exception>
    public async Task RequireReadyAsync(TimeSpan patience, CancellationToken cancellation)
    {
        for (long started = _clock.GetTimestamp(); ;)
        {
            if (await UnreadyAsync(cancellation) is not { } reason)
            {
                return;
            }

            if (_clock.GetElapsedTime(started) >= patience)
            {
                throw new TrainerException($"The trainer at {address} is not ready: {reason}. Start it before the node, or correct --trainer.");
            }

            await Task.Delay(CheckInterval, _clock, cancellation);
        }
    }

    /// <inheritdoc/>
    public async Task<string?> ObjectionAsync(JobTerms job, CancellationToken cancellation)
    {
        await (Process?.UseModelAsync(job.StartSha256, cancellation) ?? Task.CompletedTask);
        if (job.Noise is { Plan: null })
        {
            return "the federation trains a built-in model with differential privacy, for which this node must clip the gradient of each row itself; start it with --data instead of --trainer";
        }

        (_job, _columns) = (job, FixedColumns.Of(job.Model, job.Input, job.Classes, job.Tensors));

        _metricsOfJob.Clear();

        // Scores return in the stream.
        _onlyStreams = job.WantsScores;
        _requests = new TrainerRequests(party, job, _lastCommit) { Trained = Trained };
        var request = _requests.Describe();
        bool needsDescription = job.CallKind == TrainerCallKind.Evaluate;
        var deadline = needsDescription ? EvaluationDescribeDeadline : DescribeDeadline;
        try
        {
            var description = address.InProcess is { } own
                ? await own.DescribeAsync(request, cancellation)
                : await Client.DescribeAsync(request, Options(deadline, cancellation));
            Report(description.Diagnostics);
            KeptJobs = description.KeptJobs;
            (_measures, HasValidationData) = (description.Statistics, description.Evaluates);
            if (description.Objection.Length > 0)
            {
                return $"its trainer objects: {Process?.Withhold(description.Objection) ?? TrainerWords.Quote(description.Objection)}";
            }

            if (job.CallKind == TrainerCallKind.Gradients && !description.PerExample)
            {
                return DoesNotClip;
            }

            if (Difference(description, job) is { } difference)
            {
                return difference;
            }

            return _columns is not null && !_measures ? DoesNotMeasure : null;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unimplemented)
        {
            return TrainerWords.Of(e, address, deadline);
        }
        catch (RpcException e) when (!cancellation.IsCancellationRequested)
        {
            string words = TrainerWords.Of(e, address, deadline);
            if (Process is not null && e.StatusCode is not (StatusCode.DeadlineExceeded or StatusCode.Unavailable))
            {
                await Process.ReportFailureAsync();
                words = CodeFailed;
            }

            if (needsDescription)
            {
                // Its silence must not pass for a site without validation data.
                throw new TrainerException(words) { Told = TrainerWords.Told(e) };
            }

            // It may be back for the next round; until then this node is worth its leader's slot.
            Log.TrainerSilent(logger, party, words);
            return null;
        }
    }

    /// <inheritdoc/>
    public async Task<TrainingResult> TrainAsync(Memory<float> parameters, RoundSpec spec, CancellationToken cancellation)
    {
        var job = _job ?? throw new InvalidOperationException("The trainer has not seen the job's terms.");
        if (job.Model != spec.Training.Model || job.Dimension != parameters.Length)
        {
            throw new InvalidOperationException(
                $"The round trains '{spec.Training.Model}' of {parameters.Length} parameters, the job '{job.Model}' of {job.Dimension}.");
        }

        if (spec.Training.Stage != TrainingStage.Training && !(_measures && _columns is not null))
        {
            // It would train, and its start would pass for its columns.
            throw new TrainerException($"the {spec.Training.Stage} of columns were asked for, and the trainer at {address} has not said that it measures them");
        }

        var kept = _columns?.Keep(parameters.Span, spec.Training.Stage);
        var header = _requests!.HeaderOf(spec);
        var result = await CallAsync(spec, call => call.RunAsync(header, parameters, job.Tensors, cancellation), cancellation);
        _columns?.Restore(kept, parameters.Span, spec.Training.Stage);
        NoteTraining(header);
        return result;
    }

    /// <inheritdoc/>
    public Task<TrainingResult> EvaluateAsync(ReadOnlyMemory<float> parameters, RoundSpec spec, CancellationToken cancellation) =>
        CallAsync(spec, call => call.EvaluateAsync(_requests!.HeaderOf(spec), parameters, cancellation), cancellation);

    /// <summary>
    /// One round under differential privacy. The model is replaced by the trained one, or per record by the sum of clipped gradients.
    /// Returns the number of privacy units: the dataset's size, or 1 for an owner.
    /// </summary>
    internal async Task<long> AnswerPrivatelyAsync(Memory<float> values, RoundOrder order, CancellationToken cancellation)
    {
        var job = _job!;
        var header = _requests!.PrivateHeaderOf(order);
        if (TrainerCallKinds.FromWire(header) == TrainerCallKind.Train)
        {
            long weight = await InvokeAsync(order, call => call.TrainUncheckedAsync(header, values, cancellation), cancellation);
            NoteTraining(header);
            if (TrainerCall.FirstNonFinite(values.Span, job.Tensors) is var (tensor, _, _))
            {
                WarnOfZero(order.Round, tensor.ToString());
            }

            return weight;
        }

        return await InvokeAsync(order, call => call.SumGradientsAsync(header, values, job.Tensors, cancellation), cancellation);
    }

    private void NoteTraining(TrainHeader header)
    {
        if (TrainerCallKinds.FromWire(header) == TrainerCallKind.Train)
        {
            Trained.Add(header.Job.Run, header.Plan.Index);
        }
    }

    private async Task<TrainingResult> CallAsync(
        RoundSpec spec, Func<TrainerCall, Task<TrainingResult>> run, CancellationToken cancellation)
    {
        var result = await InvokeAsync(spec, run, cancellation);
        WarnOfMetrics(spec, result);
        return result;
    }

    private async Task<T> InvokeAsync<T>(RoundOrder spec, Func<TrainerCall, Task<T>> run, CancellationToken cancellation)
    {
        using var use = Process?.Use();
        await (Process?.RequireRunningAsync(cancellation) ?? Task.CompletedTask);
        var time = TrainingTime(spec.UploadDeadline);
        string key = _job?.LeastUploadTime is null ? "upload-deadline" : "deadline-cap";
        var options = Options(time, cancellation);
        var own = address.InProcess;
        var direct = own?.ExchangeWithin(time);
        if (own is null && !_onlyStreams)
        {
            var shared = new SharedExchange(() => Client.TrainShared(options), address, () => _onlyStreams = true, Process?.WindowFolder);
            direct = shared.TryAsync;
        }

        try
        {
            return await run(new TrainerCall(() => Client.Train(options), address, direct) { OnDiagnostics = Report });
        }
        catch (TrainerException e) when (own is not null)
        {
            own.Rejected(e.Told, e.Message);
            throw;
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException && cancellation.IsCancellationRequested)
        {
            Log.TrainerLate(logger, party, spec.Round, address);
            throw new OperationCanceledException(cancellation);
        }
        catch (RpcException e) when (Process is not null && e.StatusCode != StatusCode.DeadlineExceeded)
        {
            // A process that has died is no outage to wait for: the next round starts it again.
            await Process.ReportFailureAsync();
            var told = e.StatusCode == StatusCode.Unavailable ? DeclineCause.TrainerFailed : TrainerWords.Told(e);
            throw new TrainerException(CodeFailed) { Told = told };
        }
        catch (RpcException e)
        {
            throw new TrainerException(TrainerWords.Of(e, address, time, key), e) { Told = TrainerWords.Told(e) };
        }
    }

    /// <summary>Notes a run's newest model, by which the trainer recognises a later job that starts from the run's result.</summary>
    internal void Committed(RunId run, Hash256 model) => _lastCommit = (run, model);

    /// <summary>Another party's trainer at the same address. It uses this one's connection, and needs no disposing.</summary>
    internal ExternalTrainer For(string other) => new(other, address, logger, clock) { _channel = Channel };

    /// <summary>Closes the connection.</summary>
    public void Dispose() => _channel?.Dispose();

    private static string? Difference(TrainerDescription description, JobTerms job)
    {
        if (description.Tensors.Count == 0)
        {
            return null;
        }

        try
        {
            var tensors = TensorLists.FromWire(description.Tensors, "tensors").Select(t => new TensorShape(t.Name, t.Dimensions));
            return new ParameterLayout(tensors).SameAs(job.Tensors, out string difference)
                ? null
                : $"its trainer's model is not the federation's: {TrainerWords.Quote(difference)} (here the trainer, there the federation)";
        }
        catch (Exception e) when (e is WireFormatException or ArgumentException)
        {
            return $"its trainer describes tensors that no model has: {TrainerWords.Quote(e.Message)}";
        }
    }

    /// <summary>A Flower client's accuracy can also keep its own name, for jobs that list it. It is aggregated either way.</summary>
    private static bool RepeatsAccuracy(MetricSum metric, TrainingResult result) =>
        result.HasAccuracy && metric.Count == result.Evaluated && Math.Abs(metric.Sum - result.Correct - result.AccuracyRemainder) < 1e-6;

    /// <summary>Warns once if the trainer's metrics are not the job's. It may measure each in training, in validation or in both.</summary>
    private void WarnOfMetrics(RoundSpec spec, TrainingResult result)
    {
        var wanted = spec.Details?.Metrics ?? default;
        _metricsOfJob.UnionWith(wanted.Intersect(result.Metrics.Select(m => m.Name)));
        string missing = string.Join(", ", wanted.Except(_metricsOfJob));
        string unlisted = string.Join(", ", result.Metrics.Where(m => !RepeatsAccuracy(m, result)).Select(m => m.Name).Except(wanted));
        bool areDue = spec.Purpose == RoundPurpose.Evaluation || (!HasValidationData && spec.Training.Stage == TrainingStage.Training);
        if (areDue && missing.Length > 0)
        {
            string text = $"the job asks for metrics that the trainer does not report: {missing}";
            _diagnostics.Report(NodeCodes.MetricsMissing.Of(missing, text).Within(party));
        }

        // A job that sets the key has made its choice, and one with a robust aggregation rule cannot list metrics.
        bool isOverlooked = _job is { } job && job.GivenKeys?.Contains(MetricsKey) != true && !job.AveragingKeys.Contains(RuleKey);
        if (unlisted.Length > 0 && isOverlooked)
        {
            // The remedy is in the job, so the parties of a local run share one warning.
            string text = $"the trainer's metrics {unlisted} stay on this node. List them in the job's `metrics`";
            _diagnostics.Report(TrainerCodes.MetricsUnlisted.Of(text));
        }
    }

    private void WarnOfZero(Round round, string tensor)
    {
        string text = $"the update of round {round} is not finite in {tensor}, and counts as zero. "
            + "With differential privacy the server is not told";
        if (!RoundDiagnostics.TryShow(NodeCodes.UpdateNotFinite.Of(text).Within(party)))
        {
            Log.CountsAsZero(logger, party, round, tensor);
        }
    }

    private void Report(IEnumerable<TrainerDiagnostic> sent)
    {
        foreach (var diagnostic in TrainerDiagnostics.Read(sent))
        {
            string? place = Process?.Withhold($"{diagnostic.Code}: {diagnostic.Text}");
            var shown = place is null ? diagnostic : diagnostic with { Subject = "", Text = $"the job's code reports this; {place}" };
            _diagnostics.Report(shown);
        }
    }

    private CallOptions Options(TimeSpan deadline, CancellationToken cancellation) =>
        new(deadline: _clock.GetUtcNow().UtcDateTime + deadline, cancellationToken: cancellation);

    /// <summary>Null when the trainer is ready; a process without a health service is, as far as it can say.</summary>
    internal async Task<string?> UnreadyAsync(CancellationToken cancellation)
    {
        if (address.InProcess is not null)
        {
            return null;
        }

        try
        {
            var request = new HealthCheckRequest { Service = ServiceName };
            var client = new Health.HealthClient(new GuardedInvoker(Channel));
            var health = await client.CheckAsync(request, Options(CheckDeadline, cancellation));
            return health.Status == HealthCheckResponse.Types.ServingStatus.Serving ? null : $"its health is {health.Status}";
        }
        catch (RpcException e) when (cancellation.IsCancellationRequested)
        {
            throw new OperationCanceledException(e.Message, e, cancellation);
        }
        catch (RpcException e)
        {
            return e.StatusCode == StatusCode.Unimplemented ? null : TrainerWords.Quote(e.Status.Detail);
        }
    }
}
