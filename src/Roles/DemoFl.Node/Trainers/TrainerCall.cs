using DemoFl.Learning;
using DemoFl.Sharing;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;
using Grpc.Core;

namespace DemoFl.Node.Trainers;

/// <summary>One round's call to a trainer: W_t goes out in pieces, W_i comes back in its place, then the summary.</summary>
internal sealed class TrainerCall(
    Func<AsyncDuplexStreamingCall<TrainRequest, TrainReply>> stream, TrainerAddress address, DirectExchange? direct = null)
{
    private readonly ReceivedScores _scores = new();

    /// <summary>Receives the summary's diagnostics before the answer is checked, since they may explain an unusable one.</summary>
    public Action<IEnumerable<TrainerDiagnostic>>? OnDiagnostics { get; init; }

    /// <exception cref="TrainerException">The trainer's answer is not one that can be used.</exception>
    /// <exception cref="RpcException">The call failed.</exception>
    public async Task<TrainingResult> RunAsync(TrainHeader header, Memory<float> parameters, ParameterLayout layout, CancellationToken cancellation)
    {
        var summary = await ExchangeAsync(header, parameters, parameters, cancellation);
        RequireUpdate(summary, parameters.Span, layout);
        return ResultOf(summary);
    }

    /// <summary>Differential privacy per record: the sum of clipped gradients replaces W_t. Returns the dataset's size.</summary>
    /// <inheritdoc cref="RunAsync" path="/exception"/>
    public async Task<long> SumGradientsAsync(
        TrainHeader header, Memory<float> values, ParameterLayout layout, CancellationToken cancellation)
    {
        var summary = await ExchangeAsync(header, values, values, cancellation);
        RequireUpdate(summary, values.Span, layout);

        // A trainer that ignores the stage returns weights, whose sensitivity is unbounded.
        return summary.PerExample
            ? ResultOf(summary).SampleCount
            : throw Unusable("did not answer with clipped gradients");
    }

    /// <summary>Differential privacy per owner. Divergence depends on the data, so it is no error. Returns the weight, 1.</summary>
    /// <inheritdoc cref="RunAsync" path="/exception"/>
    public async Task<long> TrainUncheckedAsync(TrainHeader header, Memory<float> parameters, CancellationToken cancellation)
    {
        await ExchangeAsync(header, parameters, parameters, cancellation);
        return 1;
    }

    /// <summary>An evaluation: the trainer answers with the summary alone.</summary>
    /// <inheritdoc cref="RunAsync" path="/exception"/>
    public async Task<TrainingResult> EvaluateAsync(TrainHeader header, ReadOnlyMemory<float> parameters, CancellationToken cancellation)
    {
        var summary = await ExchangeAsync(header, parameters, Memory<float>.Empty, cancellation);
        if (header.Job is not { WantsScores: true } || summary.Evaluated == 0)
        {
            return ResultOf(summary);
        }

        _scores.Add(summary.Scores);
        var scores = _scores.For(summary.Evaluated);
        return ResultOf(summary) with { Scores = scores };
    }

    /// <summary>The first NaN or infinity, with its tensor and its index there; null if there is none.</summary>
    public static (TensorShape Tensor, int Index, float Value)? FirstNonFinite(ReadOnlySpan<float> parameters, ParameterLayout layout)
    {
        for (int t = 0; t < layout.Tensors.Count; t++)
        {
            var values = parameters.Slice(layout.OffsetOf(t), layout.Tensors[t].Length);
            if (PlainDifferences.IndexOfNonFinite(values) is >= 0 and var i)
            {
                return (layout.Tensors[t], i, values[i]);
            }
        }

        return null;
    }

    private async Task<TrainSummary> ExchangeAsync(
        TrainHeader header, ReadOnlyMemory<float> model, Memory<float> answer, CancellationToken cancellation)
    {
        var summary = direct is null ? null : await direct(header, model, answer, cancellation);
        if (summary is null)
        {
            using var call = stream();
            await SendAsync(call, header, model, cancellation);
            summary = await ReceiveAsync(call, answer, cancellation);
        }

        OnDiagnostics?.Invoke(summary.Diagnostics);
        return summary;
    }

    private static async Task SendAsync(
        AsyncDuplexStreamingCall<TrainRequest, TrainReply> call, TrainHeader header, ReadOnlyMemory<float> parameters,
        CancellationToken cancellation)
    {
        try
        {
            await call.RequestStream.WriteAsync(new TrainRequest { Header = header }, cancellation);
            foreach (var part in new Blob(parameters).Chunks(WireLimits.PieceBytes))
            {
                await call.RequestStream.WriteAsync(new TrainRequest { Piece = UnsafeByteOperations.UnsafeWrap(part) }, cancellation);
            }

            await call.RequestStream.CompleteAsync();
        }
        catch (Exception e) when (e is RpcException or InvalidOperationException or IOException)
        {
            // The trainer has ended the call already; reading says how.
        }
    }

    private async Task<TrainSummary> ReceiveAsync(
        AsyncDuplexStreamingCall<TrainRequest, TrainReply> call, Memory<float> parameters, CancellationToken cancellation)
    {
        long length = (long)parameters.Length * sizeof(float);
        long received = 0;
        TrainSummary? summary = null;
        while (await call.ResponseStream.MoveNext(cancellation))
        {
            var reply = call.ResponseStream.Current;
            if (summary is not null)
            {
                throw Unusable("sent more after its summary");
            }

            if (reply.PartCase == TrainReply.PartOneofCase.Summary)
            {
                summary = reply.Summary;
                continue;
            }

            _scores.Add(reply.Scores);
            if (reply.Piece.Length > length - received)
            {
                throw Unusable($"sent more than the {length} bytes of the model");
            }

            reply.Piece.Span.CopyTo(parameters.BytesAt(received, reply.Piece.Length).Span);
            received += reply.Piece.Length;
        }

        return received < length ? throw Unusable($"sent {received} of the {length} bytes of the model")
            : summary ?? throw Unusable("ended without a summary");
    }

    /// <summary>Examples come first: without any, a mean is not finite either.</summary>
    private void RequireUpdate(TrainSummary summary, ReadOnlySpan<float> parameters, ParameterLayout layout)
    {
        if (summary.SampleCount is < 1 or > Lanes.MaxMagnitude)
        {
            throw Unusable(
                $"says that it trained on {summary.SampleCount} examples; it must be 1 to {Lanes.MaxMagnitude}",
                summary.SampleCount == 0 ? DeclineCause.NoExamples : DeclineCause.TrainerFailed);
        }

        if (FirstNonFinite(parameters, layout) is var (tensor, index, value))
        {
            throw Unusable($"returned {value} in {tensor} (value {index}): its training diverged; lower its learning rate", DeclineCause.NotFinite);
        }
    }

    private TrainingResult ResultOf(TrainSummary summary)
    {
        if (summary.Evaluated is < 0 or > Lanes.MaxMagnitude || summary.Correct < 0 || summary.Correct > summary.Evaluated)
        {
            throw Unusable($"says that {summary.Correct} of {summary.Evaluated} examples were right; it must be 0 or more, of at most {Lanes.MaxMagnitude}");
        }

        if (!(summary.Correct + summary.AccuracyRemainder is >= 0 and var accuracySum && accuracySum <= 100.0 * summary.Evaluated))
        {
            throw Unusable("reports an accuracy that is neither a fraction from 0 to 1 nor a percentage from 0 to 100");
        }

        return double.IsFinite(summary.LossSum)
            ? new TrainingResult(summary.SampleCount, summary.LossSum, summary.Correct, summary.Evaluated)
            {
                HasAccuracy = summary.HasAccuracy,
                Source = summary.HeldOut ? MetricSource.Validation : summary.InTraining ? MetricSource.Training : MetricSource.Unspecified,
                Metrics = MetricsOf(summary),
                AccuracyRemainder = summary.AccuracyRemainder,
                IsFraction = summary.IsFraction,
                HasUntrainedLocal = summary.UntrainedLocal,
                IsAsReceived = summary is { AsReceived: true, HeldOut: false, InTraining: false },
            }
            : throw Unusable($"says that its loss is {summary.LossSum}; it must be a finite number", DeclineCause.NotFinite);
    }

    private ValueList<MetricSum> MetricsOf(TrainSummary summary)
    {
        if (summary.Metrics.Count > RoundDetails.MaxMetrics || summary.Metrics.DistinctBy(m => m.Name).Count() < summary.Metrics.Count)
        {
            throw Unusable($"reports {summary.Metrics.Count} metrics; at most {RoundDetails.MaxMetrics} with different names are allowed");
        }

        return new(summary.Metrics.Select(m => MetricSum.IsValidName(m.Name) && double.IsFinite(m.Sum + m.Count) && m.Count >= 0
            ? new MetricSum(m.Name, m.Sum, m.Count)
            : throw Unusable(
                $"reports the metric {TrainerWords.Quote(m.Name)}; it needs a valid name, a finite sum and a count from 0",
                double.IsFinite(m.Sum + m.Count) ? DeclineCause.TrainerFailed : DeclineCause.NotFinite)));
    }

    private TrainerException Unusable(string what, DeclineCause told = DeclineCause.TrainerFailed) =>
        new($"the trainer at {address} {what}") { Told = told };
}
