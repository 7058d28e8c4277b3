using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Jobs.Tests.Levels;

/// <summary>A round's content at a node whose signature is simply its id and the signed hash.</summary>
internal sealed class SigningNode(SubjectState state, NodeId id) : INodeContent, IPartyNode
{
    public IPartyNode Node => this;

    public NodeId Id => id;

    public Task<ReadOnlyMemory<byte>> BytesAsync(CancellationToken cancellation) => Task.FromResult(state.Content);

    public Task<(ReadOnlyMemory<float> Values, bool IsSpare)> ValuesAsync(CancellationToken cancellation) =>
        throw new NotSupportedException();

    public byte[] Sign(Hash256 result) => [.. result.ToArray(), .. id.Value.ToArray()];

    public NodeId? SignerOf(Hash256 result, ReadOnlySpan<byte> signature) =>
        signature.StartsWith(result.ToArray()) ? new NodeId(new Hash256(signature.Slice(Hash256.Size, Hash256.Size))) : null;

    public void DeriveSecret(Hash256 context, Span<byte> secret) => throw new NotSupportedException();

    public void SaveModel(RunId run, string name, Action<Stream> write, bool isFinal) => throw new NotSupportedException();
}
