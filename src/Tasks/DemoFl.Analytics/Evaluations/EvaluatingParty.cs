using System.Text;
using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Disclosure;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Evaluations;

/// <summary>
/// The party's side of <see cref="EvaluationRun"/>, for one job. Its trainer validates each model once, in the roll call, so that every
/// refusal comes before anybody has sent data.
/// </summary>
/// <param name="owner">Sees the site's own figures.</param>
/// <param name="source">The dataset's disclosure log; null if it has none.</param>
/// <param name="minRows">The owner's minimum count.</param>
internal sealed class EvaluatingParty(SiteOwner owner, OwnerTableSource? source, int minRows) : IPartySubject
{
    private readonly SiteReleaseParty _release = new();

    /// <summary>The models that have been validated so far. An aborted round keeps them.</summary>
    private SiteResult[] _results = [];

    private long? _digest;

    private EvaluationLog? Log => field ??= source is null ? null : new(source);

    public string? Objection(RoundOrder order) => order.RingBits == 64 ? null : $"a query needs the 64-bit ring, not {order.RingBits} bits";

    public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        var node = (IEvaluatingContent)content;
        var state = EvaluationState.In(await content.BytesAsync(cancellation));
        var request = state.Request;

        // The gate has checked only the round request.
        if (request.ToJson() != node.Announced || request.HasCurves != (Declarations.Of(order).Task == EvaluationDeclarations.Curves))
        {
            throw new NoAnswerException("the round does not belong to the evaluation that the job announced");
        }

        ExactGroup.Require(order, state.Parties is [] ? QueryLevels.PartiesOf(order) : state.Parties, request.MinRows, minRows);
        if (state.Parties is [])
        {
            Log?.Admit(order);
            await EvaluateAsync(node, request, cancellation);
            return new BlankAnswer { Book = Log?.Book };
        }

        var pooled = PooledEvaluation.Replay(state);
        if (pooled.Refusal is { } refusal)
        {
            throw new NoAnswerException(refusal);
        }

        if (pooled.Next is not { } round)
        {
            return await HeavyWork.OnThreadOfItsOwn(() => AnswerOwnFigures(order, node.Node.Id, pooled));
        }

        await EvaluateAsync(node, request, cancellation);
        return await HeavyWork.OnThreadOfItsOwn(() => AnswerPooled(order, node.Node, state, round));
    }

    public void Committed(RoundOrder order, int parties, RoundTotals totals) { }

    private async Task EvaluateAsync(IEvaluatingContent node, EvaluationRequest request, CancellationToken cancellation)
    {
        var results = _results;
        foreach (var model in request.Models.Skip(results.Length))
        {
            results = [.. results, await node.EvaluateAsync(request, model, cancellation)];
            cancellation.ThrowIfCancellationRequested();
            _results = results;
        }
    }

    private SiteResult[] ResultsInFractions() => AccuracyUnits.InFractions(AccuracyUnits.AtSite(_results));

    private ExactAnswer AnswerPooled(RoundOrder order, IPartyNode node, EvaluationState state, PooledRound round)
    {
        _digest ??= DigestOf(order.Run, node);
        long[] words = [.. round.Answer(ResultsInFractions()), _digest.Value];
        if (words.Length != order.Length)
        {
            throw new NoAnswerException("the round request contradicts its evaluation");
        }

        Log?.Record(order, state, _results);
        _release.NotePooled(order);
        return new ExactAnswer(words) { Book = Log?.Book, Exemption = Log is null ? LogExemption.NoLog : LogExemption.None };
    }

    /// <summary>A node that has restarted since the pooled rounds does not validate again.</summary>
    private PartyAnswer AnswerOwnFigures(RoundOrder order, NodeId self, PooledEvaluation pooled)
    {
        var figures = new EvaluationSheet(pooled);
        var request = pooled.Request;
        OwnSheet[] own = _digest is null ? [] : [figures.Of(ResultsInFractions())];
        if (pooled.State.BySite is not { } release)
        {
            Array.ForEach(own, sheet => OwnFigures.Deliver(order.Run, figures.Sheet, sheet, owner));
            return new BlankAnswer();
        }

        string terms = $"evaluation: {request.ToJson()}\nsites: {ExactGroup.Of(order)}\n";
        int examples = own.Sum(sheet => sheet.Rows);
        var consent = SiteOwner.RequestOf(terms, $"{request}", $"Your {examples:N0} validation examples", []);
        var offer = new SiteOffer(owner, consent with { Version = $"{examples}" }, own, _ =>
            Log?.RecordOwn(order, own[0], request.MinRows)
        );
        return _release.Answer(order, self, release, [figures.Sheet], offer);
    }

    /// <summary>Keyed by the node's identity and the run, so it tells only whether a restarted node has the same results.</summary>
    private long DigestOf(RunId run, IPartyNode node)
    {
        string context = $"evaluation {run} {string.Join(' ', _results.Select(result => result.Digest()))}";
        Span<byte> secret = stackalloc byte[Hash256.Size];
        node.DeriveSecret(Hash256.Of(Encoding.UTF8.GetBytes(context)), secret);
        return BitConverter.ToInt64(secret);
    }
}
