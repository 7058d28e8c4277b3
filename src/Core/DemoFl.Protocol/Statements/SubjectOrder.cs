using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>The parameters of a task other than federated averaging.</summary>
/// <param name="Subject">The task's name. Parties select a handler by it; owners list it in <c>--allow</c>.</param>
/// <param name="Content">Hash of the round's input state.</param>
/// <param name="Length">Number of values in an answer.</param>
/// <param name="RingBits">k: sums are taken in Z_2^k.</param>
internal sealed record SubjectTerms(string Subject, Hash256 Content, int Length, int RingBits = 64)
{
    /// <summary>The count of contributors; null for none.</summary>
    public ContributorCount? Contributors { get; init; }

    /// <summary>The noise that each leader adds to its sum; null for none.</summary>
    public NoiseTerms? Noise { get; init; }
}

/// <summary>
/// The round request of any task except federated averaging, which uses <see cref="RoundSpec"/>. Answers are ring integers, summed without
/// further encoding.
/// </summary>
internal sealed record SubjectOrder(
    RunId Run,
    Round Round,
    SubjectTerms Terms,
    Layout Layout,
    ImmutableArray<NodeId> Participants,
    int KMin,
    TimeSpan UploadDeadline,
    TimeSpan CloseDeadline
) : RoundOrder
{
    private Memoized<Hash256> _digest;

    /// <summary>The signature domain.</summary>
    public const string Domain = "subject-order";

    /// <inheritdoc/>
    public override Hash256 Content => Terms.Content;

    /// <inheritdoc/>
    public override int Length => Terms.Length;

    /// <inheritdoc/>
    public override int RingBits => Terms.RingBits;

    /// <inheritdoc/>
    public override bool IsInRing => true;

    /// <inheritdoc/>
    public override string SignatureDomain => Domain;

    /// <inheritdoc/>
    public override Hash256 Digest => _digest.Of(this, static order => order.Written().ToHash());

    /// <inheritdoc/>
    public override NoiseTerms? Noise => Terms.Noise;

    /// <inheritdoc/>
    public override byte[] Statement()
    {
        // Cache the digest now: signers and verifiers need it too.
        byte[] statement = Written().ToArray();
        _digest.Of(this, _ => Hash256.Of(statement));
        return statement;
    }

    private CanonicalWriter Written()
    {
        var writer = new CanonicalWriter(Domain);
        writer.UInt128(Run.Value).UInt64(Round.Value);
        writer.Text(Terms.Subject).Hash(Terms.Content);
        writer.Int32(Terms.Length).Int32(Terms.RingBits);
        writer.Int32((int)Layout).Int32(KMin);
        writer.UInt64((ulong)UploadDeadline.Ticks).UInt64((ulong)CloseDeadline.Ticks);
        writer.Nodes(Participants);
        if (Terms.Contributors is { Withheld: { Count: > 0 } withheld })
        {
            writer = withheld.Aggregate(writer.Text("withheld").Int32(withheld.Count), (w, figure) => w.Int32(figure));
        }

        return WithSwitches(Noise?.AddTo(writer) ?? writer);
    }
}
