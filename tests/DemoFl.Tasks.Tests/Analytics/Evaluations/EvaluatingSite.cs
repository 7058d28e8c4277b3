using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Evaluations;
using DemoFl.Learning.Direct;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Tests.Evaluations;

/// <summary>A node whose trainer has a fixed result.</summary>
internal sealed class EvaluatingSite(int index, SiteResult result, string announced) : IEvaluatingContent, IPartyNode
{
    private SubjectState? _state;

    public EvaluatingParty Party { get; } = new(new SiteOwner($"site-{index}") { Consents = true }, source: null, minRows: 10);

    public int Evaluations { get; private set; }

    public string Announced => announced;

    public IPartyNode Node => this;

    public NodeId Id => DirectParties.IdOf(index);

    /// <summary>Returns this node's view of a round with the state.</summary>
    public IRoundContent Receive(SubjectState state)
    {
        _state = state;
        return this;
    }

    public Task<SiteResult> EvaluateAsync(EvaluationRequest request, EvaluatedModel model, CancellationToken cancellation)
    {
        Evaluations++;
        return Task.FromResult(result);
    }

    public Task<ReadOnlyMemory<byte>> BytesAsync(CancellationToken cancellation) => Task.FromResult(_state!.Content);

    public void DeriveSecret(Hash256 context, Span<byte> secret) => context.ToArray().CopyTo(secret);

    public Task<(ReadOnlyMemory<float> Values, bool IsSpare)> ValuesAsync(CancellationToken cancellation) =>
        throw new NotSupportedException();

    public byte[] Sign(Hash256 result) => throw new NotSupportedException();

    public NodeId? SignerOf(Hash256 result, ReadOnlySpan<byte> signature) => throw new NotSupportedException();

    public void SaveModel(RunId run, string name, Action<Stream> write, bool isFinal) => throw new NotSupportedException();
}
