using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Sharing.Replicated;

namespace DemoFl.Trees;

/// <summary>Party and leader side of coopetitive trees: the rounds of <see cref="JointTreeRun"/>, and those with signed results.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class JointTreeParty : IJointSubject
{
    private readonly JointAnswers _answers;
    private readonly VerifiedTreeParty _verified;
    private readonly int _least;
    private (ReadOnlyMemory<byte> Lines, JointProgress Progress)? _known;

    /// <summary>Creates a party that records its answers in the dataset's disclosure log.</summary>
    /// <param name="source">The party's dataset.</param>
    /// <param name="least">Smallest leaf size that the owner allows, in rows over all parties.</param>
    public JointTreeParty(Func<OwnerTableSource> source, int least = SmallestCount.Usual)
        : this(source, least, keepsBook: true) { }

    internal JointTreeParty(Func<OwnerTableSource> source, int least, bool keepsBook)
    {
        _answers = new JointAnswers(source, least, keepsBook);
        _least = least;
        _verified = new VerifiedTreeParty(new JointAnswers(source, least, keepsBook), least);
    }

    /// <inheritdoc/>
    public string? Objection(RoundOrder order) =>
        order.Delivery.ToLeaders
            ? TreeParty.VectorObjection(order)
            : "coopetitive trees keep histograms secret-shared, but this round would reveal them to the server";

    /// <inheritdoc/>
    /// <exception cref="NoAnswerException">The owner's policy refuses the request.</exception>
    public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        var lines = await content.BytesAsync(cancellation);
        return await HeavyWork.OnThreadOfItsOwn(() =>
        {
            if (AsVerified(order) is { } verified)
            {
                return _verified.Answer(verified, lines, ((INodeContent)content).Node, cancellation);
            }

            return Answer(order, Read(lines), cancellation);
        });
    }

    /// <inheritdoc/>
    public async Task<long[]> ConcludeAsync(
        RoundOrder order,
        IRoundContent content,
        ReplicatedParty leader,
        long[] summands,
        CancellationToken cancellation
    )
    {
        var lines = await content.BytesAsync(cancellation);
        if (AsVerified(order) is { } verified)
        {
            return await _verified.ConcludeAsync(verified, lines, ((INodeContent)content).Node, leader, summands);
        }

        // Reuse the parsed log if this leader has answered the round as a party.
        var progress = _known is var (known, read) && known.Span.SequenceEqual(lines.Span) ? read : JointProgress.Read(lines);
        return progress.Trees is null
            ? await JointBinEdges.ConcludeAsync(leader, summands, progress.Settings.Bins - 1, progress.Settings.MinRows)
            : await JointLevel.ConcludeAsync(progress, leader, summands, hidesRare: false);
    }

    /// <inheritdoc/>
    public void Committed(RoundOrder order, int parties, RoundTotals totals) { }

    private static SubjectOrder? AsVerified(RoundOrder order) =>
        order is SubjectOrder { Terms.Subject: TreeDeclarations.Verified or TreeDeclarations.Sealed } verified ? verified : null;

    /// <summary>Parses the new lines, or starts over if the log is of another run.</summary>
    private JointProgress Read(ReadOnlyMemory<byte> lines)
    {
        if (_known is var (known, before) && lines.Span.StartsWith(known.Span))
        {
            _known = (lines, before.And(lines[known.Length..]));
        }
        else
        {
            _known = (lines, JointProgress.Read(lines));
            _answers.Reset();
        }

        return _known.Value.Progress;
    }

    private ExactAnswer Answer(RoundOrder order, JointProgress progress, CancellationToken cancellation)
    {
        var parties = progress.Trees is null ? order.Participants : progress.Parties;
        ExactGroup.Require(order, parties.Select(party => party.Value.ToString()), progress.Settings.MinRows, _least);
        if (order.Length != progress.Length)
        {
            throw new NoAnswerException(
                $"vector length mismatch: expected {progress.Length} values, but the round requests {order.Length}"
            );
        }

        if (progress.Trees is null)
        {
            _answers.Reset();
        }

        return _answers.Answer(order, progress, cancellation);
    }
}
