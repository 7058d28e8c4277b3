using DemoFl.Learning;
using DemoFl.Node.Telemetry;

namespace DemoFl.Node.Rounds;

/// <summary>A round's input state, fetched from the coordinator unless this process already has it.</summary>
internal sealed class RoundContent(RoundOrder order, NodeOptions options, VectorStreams streams, RoundTimes times) : INodeContent
{
    public IPartyNode Node => new PartyNode(options);

    public async Task<ReadOnlyMemory<byte>> BytesAsync(CancellationToken cancellation) =>
        await times.OfAsync("fetch", order, () => streams.FetchContentAsync(order, cancellation));

    public async Task<(ReadOnlyMemory<float> Values, bool IsSpare)> ValuesAsync(CancellationToken cancellation) =>
        options.KnownModel?.Invoke(order.Content) is { } there
            ? (there, false)
            : (await times.OfAsync("fetch", order, () => streams.FetchModelAsync(order, cancellation)), true);
}
