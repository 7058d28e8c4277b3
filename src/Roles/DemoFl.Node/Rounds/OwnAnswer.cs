using System.Security.Cryptography;
using DemoFl.Privacy;
using DemoFl.Sharing;

namespace DemoFl.Node.Rounds;

/// <summary>This party's answer in a round, before it is masked, and the nonce that it is announced by.</summary>
internal sealed class OwnAnswer(RoundOrder order, PartyAnswer answer, SpareVectors spares, OwnerBook? charged = null)
{
    private readonly OwnerBook? _book = charged ?? answer.Book;
    private bool _isWritten;

    /// <summary>The disclosure log head after this answer; null if the answer is not logged.</summary>
    public BookHead? Book { get; } = (charged ?? answer.Book)?.Head();

    /// <summary>Whether the answer is independent of the data.</summary>
    public bool IsBlank => answer is BlankAnswer;

    /// <summary>The answer's <see cref="PartyAnswer.Versions"/> as they are sent.</summary>
    public string Versions { get; } = $"{answer.Versions}";

    /// <summary>nonce_i, unless the round uses the standing one.</summary>
    public Nonce Nonce { get; } = new(new Hash256(RandomNumberGenerator.GetBytes(Hash256.Size)));

    /// <inheritdoc cref="OwnerBook.RefusalAfter"/>
    public string? RefusalAfter(BookHead seen) => _book?.RefusalAfter(seen);

    /// <summary>Encodes the answer and subtracts its masks. Allowed once: reusing the nonce would make a two-time pad.</summary>
    /// <param name="shares">One seed per leader that gets a share; none in plain mode.</param>
    /// <param name="folded">This node's locked sum as a leader, or null.</param>
    /// <exception cref="NonFiniteUpdateException">Training diverged.</exception>
    /// <exception cref="InvalidOperationException">It is written already.</exception>
    public PreparedUpdate Mask(IEnumerable<MaskSeed> shares, SumSeeds? folded = null)
    {
        if (_isWritten)
        {
            throw new InvalidOperationException($"The answer of round {order.Round} is written already.");
        }

        _isWritten = true;
        var vector = answer.TakeVector(spares, order.IsInRing ? (RingWidth)order.RingBits : RingWidth.Bits32, order.Length);
        var lanes = Encode(vector);
        folded?.Noise?.AddTo(vector, lanes);
        Sharing.Mask.ApplyAll([.. shares], folded?.Added, vector, lanes);
        return new PreparedUpdate(vector, lanes, spares);
    }

    /// <summary>Writes the vector, and returns the lanes. The checksum comes last, so that it covers any random filler.</summary>
    private RingVector Encode(RingVector vector)
    {
        var counters = new RingVector(RingWidth.Bits64, order.LaneCount);
        answer.Write(vector, counters);
        if (!order.HasChecksum)
        {
            return counters;
        }

        var lanes = new RingVector(RingWidth.Bits64, order.SentLaneCount());
        lanes.AddAt(0, counters.Bytes);
        counters.Clear();
        SumChecksum.Write(vector, lanes);
        return lanes;
    }
}
