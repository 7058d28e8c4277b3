using DemoFl.Rounds;

namespace DemoFl.Trees.Tests;

/// <summary>In-memory round content.</summary>
internal sealed class GivenContent(ReadOnlyMemory<byte> bytes, IPartyNode? node = null) : INodeContent
{
    public IPartyNode Node => node!;

    public Task<ReadOnlyMemory<byte>> BytesAsync(CancellationToken cancellation) => Task.FromResult(bytes);

    public Task<(ReadOnlyMemory<float> Values, bool IsSpare)> ValuesAsync(CancellationToken cancellation) =>
        throw new NotSupportedException("Trees have no float32.");
}
