using System.Runtime.InteropServices;
using System.Security.Cryptography;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Sharing.Replicated;

namespace DemoFl.Trees;

/// <summary>Party and leader side of <see cref="VerifiedTreeRun"/>.</summary>
/// <param name="answers">The party's dataset.</param>
/// <param name="least">Smallest leaf size that the owner allows, in rows over all parties.</param>
internal sealed class VerifiedTreeParty(JointAnswers answers, int least)
{
    /// <summary>Written only while answering. A leader's computation may read it concurrently.</summary>
    private volatile VerifiedView? _known;

    /// <exception cref="NoAnswerException">The log is forged, or the owner's rules refuse the request.</exception>
    public PartyAnswer Answer(SubjectOrder order, ReadOnlyMemory<byte> content, IPartyNode node, CancellationToken cancellation)
    {
        var view = Verify(order, content, node);
        var log = view.Log;
        var progress = view.Log.Progress;
        if (log.NeedsRollCall || _known?.IsContinuedBy(order.Run, content) != true)
        {
            answers.Reset();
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
            answers.Warn(TreeWarnings.OfJoint(_known.Log.Progress, progress, isLast: isBlank));
        }

        _known = view;
        if (log.NeedsRollCall)
        {
            answers.Check(order, progress, cancellation);
        }

        if (isBlank)
        {
            return new BlankAnswer();
        }

        return log.NeedsKey
            ? new ExactAnswer(ModelKey.Contribution(node, view.Head, log.Parties, order.Length)) { Exemption = LogExemption.NoData }
            : answers.Answer(order, progress, cancellation);
    }

    /// <summary>Computes the round's result with the other leaders, and exchanges signatures of it.</summary>
    public async Task<long[]> ConcludeAsync(
        SubjectOrder order,
        ReadOnlyMemory<byte> content,
        IPartyNode node,
        ReplicatedParty leader,
        long[] shares
    )
    {
        var view = Verify(order, content, node);
        var result = await ResultAsync(order, view, leader, shares[..^SignedResult.Overhead]);
        ulong[] own = new ulong[SignedResult.SignatureWords];

        // Each leader fills its own slot, so the XOR of the three has all signatures.
        var signature = node.Sign(result.HashAfter(view.Head));
        int slot = leader.Index * IPartyNode.SignatureBytes;
        signature.CopyTo(MemoryMarshal.AsBytes(own.AsSpan())[slot..]);
        ulong[] all = await leader.OpenAsync(await leader.ShareAsync(own));
        return (result with { Signatures = MemoryMarshal.AsBytes(all.AsSpan())[..SignedResult.SignatureBytes].ToArray() }).ToVector();
    }

    private static async Task<SignedResult> ResultAsync(RoundOrder order, VerifiedView view, ReplicatedParty leader, long[] shares)
    {
        var log = view.Log;
        var progress = view.Log.Progress;
        if (log.NeedsRollCall)
        {
            int next = progress.IsSealed ? ModelKey.Words * order.Participants.Length : progress.Length;
            return new SignedResult(0, next, order.Length == VerifiedLog.AdaptiveRollCall ? [1] : []) { Parties = order.Participants };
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
            ? await GridBinEdges.ConcludeAsync(leader, shares, progress.Binning.Grids, progress.Settings, progress.Method)
            : await JointLevel.ConcludeAsync(progress, leader, shares);
        var after = progress.With(log.Parties, values);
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
        return order.Length == expected || isDelivery || (log.NeedsRollCall && order.Length == VerifiedLog.AdaptiveRollCall)
            ? view
            : throw new NoAnswerException($"vector length mismatch: expected {expected} values, but the round requests {order.Length}");
    }
}
