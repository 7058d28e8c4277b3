using System.Runtime.InteropServices;
using System.Security.Cryptography;
using DemoFl.Analytics;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing.Replicated;

namespace DemoFl.Trees;

/// <summary>Party and leader side of <see cref="VerifiedTreeRun"/>.</summary>
/// <param name="source">The party's dataset.</param>
/// <param name="least">Smallest leaf size that the owner allows, in rows over all parties.</param>
/// <param name="keepsBook">Whether to record the answers in the dataset's disclosure log.</param>
internal sealed class VerifiedTreeParty(Func<OwnerTableSource> source, int least = SmallestCount.Usual, bool keepsBook = true)
    : IJointSubject
{
    private readonly JointAnswers _answers = new(source, least, keepsBook);

    /// <summary>Written only while answering. A leader's computation may read it concurrently.</summary>
    private volatile VerifiedView? _known;

    public string? Objection(RoundOrder order) =>
        order.Delivery.ToLeaders
            ? TreeParty.VectorObjection(order)
            : "coopetitive trees keep histograms secret-shared, but this round would reveal them to the server";

    /// <exception cref="NoAnswerException">The log is forged, or the owner's rules refuse the request.</exception>
    public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        var log = await content.BytesAsync(cancellation);
        return await HeavyWork.OnThreadOfItsOwn(() => Answer((SubjectOrder)order, log, ((INodeContent)content).Node, cancellation));
    }

    /// <summary>Computes the round's result with the other leaders, and exchanges signatures of it.</summary>
    public async Task<long[]> ConcludeAsync(
        RoundOrder order,
        IRoundContent content,
        ReplicatedParty leader,
        long[] summands,
        CancellationToken cancellation
    )
    {
        var node = ((INodeContent)content).Node;
        var view = Verify((SubjectOrder)order, await content.BytesAsync(cancellation), node);
        var result = await ResultAsync(order, view, leader, summands[..^SignedResult.Overhead]);
        ulong[] own = new ulong[SignedResult.SignatureWords];

        // Each leader fills its own slot, so the XOR of the three has all signatures.
        var signature = node.Sign(result.HashAfter(view.Head));
        int slot = leader.Index * IPartyNode.SignatureBytes;
        signature.CopyTo(MemoryMarshal.AsBytes(own.AsSpan())[slot..]);
        ulong[] all = await leader.OpenAsync(await leader.ShareAsync(own));
        return (result with { Signatures = MemoryMarshal.AsBytes(all.AsSpan())[..SignedResult.SignatureBytes].ToArray() }).ToVector();
    }

    public void Committed(RoundOrder order, int parties, RoundTotals totals) { }

    private PartyAnswer Answer(SubjectOrder order, ReadOnlyMemory<byte> content, IPartyNode node, CancellationToken cancellation)
    {
        var view = Verify(order, content, node);
        var log = view.Log;
        var progress = view.Log.Progress;
        if (log.NeedsRollCall || _known?.IsContinuedBy(order.Run, content) != true)
        {
            _answers.Reset();
        }

        // Every finished tree is saved, because a run that loses a party has no last round.
        bool isBlank = log.NeedsRollCall || order.Length == SignedResult.Overhead;
        if (progress is { IsSealed: true, Trees.Round: > 0 } && (isBlank || log.Last.Trees != _known?.Log.Last.Trees))
        {
            node.SaveModel(order.Run, TreesFile.Json, file => XgboostFile.Write(progress.Model!, file, isBinary: false), isFinal: isBlank);
        }

        if (progress.IsSealed && _known?.IsContinuedBy(order.Run, content) == true)
        {
            // The server cannot read a sealed run, so each party warns its owner.
            _answers.Warn(TreeWarnings.OfJoint(_known.Log.Progress, progress, isLast: isBlank));
        }

        _known = view;
        if (log.NeedsRollCall)
        {
            _answers.Check(order, progress, cancellation);
        }

        if (isBlank)
        {
            return new BlankAnswer();
        }

        return log.NeedsKey
            ? new ExactAnswer(ModelKey.Contribution(node, view.Head, log.Parties, order.Length)) { Exemption = LogExemption.NoData }
            : _answers.Answer(order, progress, cancellation);
    }

    private static async Task<SignedResult> ResultAsync(RoundOrder order, VerifiedView view, ReplicatedParty leader, long[] shares)
    {
        var log = view.Log;
        var progress = view.Log.Progress;
        if (log.NeedsRollCall)
        {
            int next = progress.IsSealed ? ModelKey.Words * order.Participants.Length : progress.Length;
            return new SignedResult(0, next, [VerifiedLog.Format]) { Parties = order.Participants };
        }

        if (log.NeedsKey)
        {
            return new SignedResult(0, progress.Length, await RevealSumAsync(leader, shares));
        }

        if (shares.Length == 0)
        {
            return new SignedResult(log.Last.Trees, log.Last.Next, []);
        }

        long[] values = progress.Trees is null
            ? await GridBinEdges.ConcludeAsync(leader, shares, progress.Binning.Grids, progress.Settings)
            : await JointLevel.ConcludeAsync(progress, leader, shares);
        var after = progress.With(values);
        if (view.Key is { } key)
        {
            // The leaders draw the nonce together, because all three must sign the same ciphertext.
            long[] random = new long[ModelKey.NonceWords];
            RandomNumberGenerator.Fill(MemoryMarshal.AsBytes(random.AsSpan()));
            values = key.Encrypt(values, await RevealSumAsync(leader, random));
        }

        return new SignedResult(after.Trees?.Round ?? 0, after.Length, values);
    }

    private static async Task<long[]> RevealSumAsync(ReplicatedParty leader, long[] shares) =>
        Array.ConvertAll(await leader.OpenAsync(await leader.ShareAsync(shares)), sum => (long)sum.Low);

    private VerifiedView Verify(SubjectOrder order, ReadOnlyMemory<byte> content, IPartyNode node)
    {
        var view = VerifiedView.Of(order.Run, content, node, _known);
        var log = view.Log;
        var progress = view.Log.Progress;
        if (progress.IsSealed != (order.Terms.Subject == TreeDeclarations.Sealed))
        {
            throw new NoAnswerException("the round request and the run's state disagree on whether the server gets the model");
        }

        var parties = log.NeedsRollCall ? order.Participants : log.Parties;
        ExactGroup.Require(order, parties.Select(party => party.Value.ToString()), progress.Settings.MinRows, least);
        int expected = SignedResult.Overhead + log.Last.Next;
        bool isDelivery = progress.IsSealed && log.Last.Trees > 0 && order.Length == SignedResult.Overhead;
        return order.Length == expected || isDelivery
            ? view
            : throw new NoAnswerException($"vector length mismatch: expected {expected} values, but the round requests {order.Length}");
    }
}
