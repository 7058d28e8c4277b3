using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Tests.Levels;

/// <summary>A round's content at a node whose signature is its id and the signed hash. As with ECDSA, it differs at each call.</summary>
internal sealed class SigningNode(SubjectState state, NodeId id) : INodeContent, IPartyNode
{
    private static int _signatures;

    public IPartyNode Node => this;

    public NodeId Id => id;

    public static IRoundContent At(int site, SubjectState state) => new SigningNode(state, Hospitals.IdOf(site));

    public Task<ReadOnlyMemory<byte>> BytesAsync(CancellationToken cancellation) => Task.FromResult(state.Content);

    public Task<(ReadOnlyMemory<float> Values, bool IsSpare)> ValuesAsync(CancellationToken cancellation) =>
        throw new NotSupportedException();

    public byte[] Sign(Hash256 result)
    {
        byte[] signature = new byte[IPartyNode.SignatureBytes];
        result.ToArray().CopyTo(signature, 0);
        id.Value.ToArray().CopyTo(signature, Hash256.Size);
        return Masked(signature, (byte)Interlocked.Increment(ref _signatures));
    }

    public NodeId? SignerOf(Hash256 result, ReadOnlySpan<byte> signature)
    {
        byte[] plain = Masked(signature.ToArray(), signature[^1]);
        return plain.StartsWith(result.ToArray()) ? new NodeId(new Hash256(plain.AsSpan(Hash256.Size, Hash256.Size))) : null;
    }

    public void DeriveSecret(Hash256 context, Span<byte> secret) => throw new NotSupportedException();

    public void SaveModel(RunId run, string name, Action<Stream> write, bool isFinal) => throw new NotSupportedException();

    private static byte[] Masked(byte[] bytes, byte mask) => Array.ConvertAll(bytes, value => (byte)(value ^ mask));
}
