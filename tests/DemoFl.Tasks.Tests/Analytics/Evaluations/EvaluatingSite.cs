using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Evaluations;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;

namespace DemoFl.Analytics.Tests.Evaluations;

/// <summary>A node whose trainer has a fixed result.</summary>
internal sealed class EvaluatingSite(int index, SiteResult result, string announced) : IEvaluatingContent, IPartyNode
{
    private readonly EvaluatingParty _party = new(new SiteOwner($"site-{index}") { Consents = true }, source: null, minRows: 10);
    private SubjectState? _state;

    public int Evaluations { get; private set; }

    public string Announced => announced;

    public IPartyNode Node => this;

    public NodeId Id => new(Hash256.Of([(byte)index]));

    public async Task AddToAsync(RingVector sum, RoundOrder order, SubjectState state)
    {
        _state = state;
        var own = new RingVector(RingWidth.Bits64, order.Length);
        (await _party.AnswerAsync(order, this, default)).Write(own, new RingVector(RingWidth.Bits64, order.LaneCount));
        sum.AddAt(0, own.Bytes);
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
