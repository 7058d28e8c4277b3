using DemoFl.Analytics.Evaluations;
using DemoFl.Node.Telemetry;
using DemoFl.Node.Trainers;

namespace DemoFl.Node.Rounds;

/// <summary>A round's input state, fetched from the coordinator unless this process already has it.</summary>
internal sealed class RoundContent(RoundOrder order, NodeOptions options, VectorStreams streams, RoundTimes times) : IEvaluatingContent
{
    public IPartyNode Node => new PartyNode(options);

    public string Announced => streams.Job.Plan;

    public async Task<SiteResult> EvaluateAsync(EvaluationRequest request, EvaluatedModel model, CancellationToken cancellation)
    {
        var hash = new Hash256(Convert.FromHexString(model.Sha256));
        var file = await times.OfAsync("fetch", order, () => streams.FetchFileAsync(order.Round, hash, model.Bytes, cancellation));
        return await new TrainerEvaluation(options, streams.Job, order, request).RunAsync(model.Name, file, cancellation);
    }

    public async Task<ReadOnlyMemory<byte>> BytesAsync(CancellationToken cancellation) =>
        await times.OfAsync("fetch", order, () => streams.FetchContentAsync(order, cancellation));

    public async Task<(ReadOnlyMemory<float> Values, bool IsSpare)> ValuesAsync(CancellationToken cancellation) =>
        options.KnownModel?.Invoke(order.Content) is { } there
            ? (there, false)
            : (await times.OfAsync("fetch", order, () => streams.FetchModelAsync(order, cancellation)), true);
}
