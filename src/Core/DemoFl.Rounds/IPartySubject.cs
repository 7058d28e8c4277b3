using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Sharing;

namespace DemoFl.Rounds;

/// <summary>
/// A task, party side. <see cref="Objection"/> and <see cref="Committed"/> run on the node's event loop and must not block.
/// <see cref="AnswerAsync"/> runs outside the loop, one call at a time.
/// </summary>
internal interface IPartySubject
{
    /// <summary>Returns the reason to refuse the round, or null. Called for every round, even if the party is not selected.</summary>
    string? Objection(RoundOrder order);

    /// <summary>Computes the party's answer.</summary>
    /// <param name="order">The round request.</param>
    /// <param name="content">The coordinator's broadcast for this round.</param>
    /// <param name="cancellation">Cancelled when the round ends.</param>
    Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation);

    /// <summary>Reports a committed round and the number of parties that contributed.</summary>
    void Committed(RoundOrder order, int parties, RoundTotals totals);
}

/// <summary>The coordinator's broadcast for a round, fetched on demand and verified against the round request.</summary>
internal interface IRoundContent
{
    /// <summary>Fetches the content as bytes.</summary>
    Task<ReadOnlyMemory<byte>> BytesAsync(CancellationToken cancellation);

    /// <summary>
    /// Fetches the content as float32 values of the answer's length. <c>IsSpare</c> means that the caller owns the array.
    /// </summary>
    Task<(ReadOnlyMemory<float> Values, bool IsSpare)> ValuesAsync(CancellationToken cancellation);
}

/// <summary>A party's answer before it is masked.</summary>
internal abstract class PartyAnswer
{
    /// <summary>
    /// The disclosure log through which this answer was entered, or null. At a protection level the node sends no exact answer without it.
    /// Leaders learn its position before the answer is sent.
    /// </summary>
    public OwnerBook? Book { get; init; }

    /// <summary>The reason why the answer needs no entry, although its round is logged.</summary>
    internal LogExemption Exemption { get; init; }

    /// <summary>The part of it that the sum shows as this site's own.</summary>
    internal AnswerForm Form { get; init; }

    /// <summary>The software with which a site function has computed the answer. The server gets it beside the vector.</summary>
    internal DemoFl.Functions.SiteVersions Versions { get; init; } = DemoFl.Functions.SiteVersions.None;

    /// <summary>Writes the answer. Call only once: a second stochastic rounding would leak information about it.</summary>
    /// <param name="vector">Zeroed, of the requested length. In the aggregation mode without leaders it may take raw float32 bytes.</param>
    /// <param name="lanes">The aggregated counters, zeroed.</param>
    public abstract void Write(RingVector vector, RingVector lanes);

    /// <summary>The vector to pass to <see cref="Write"/>. A large update offers its own memory.</summary>
    internal virtual RingVector TakeVector(SpareVectors pool, RingWidth ring, int length) => pool.TakeWords(ring, length);
}

/// <summary>The forms in which an answer reaches its readers. The node log has these names.</summary>
internal enum AnswerForm
{
    /// <summary>It is added to the other sites' answers.</summary>
    Summed,

    /// <summary>A released table, which has a place of its own in the sum.</summary>
    Table,

    /// <summary>The site's own figures, with its name.</summary>
    Figures,

    /// <summary>The owner's decision on those figures, with the site's name.</summary>
    Consent,
}

/// <summary>The reasons for which an answer to a logged round may leave without an entry in the disclosure log.</summary>
internal enum LogExemption
{
    None,

    /// <summary>It does not depend on the rows, as in a roll call.</summary>
    NoData,

    /// <summary>It has only noisy values, which its level does not count.</summary>
    Noised,

    /// <summary>It only helps to rate a question that its project has counted and listed. The server keeps verdicts alone.</summary>
    Rating,

    /// <summary>The dataset has no log, as when one user owns all parties' data.</summary>
    NoLog,
}
