using System.Runtime.InteropServices;
using System.Security.Cryptography;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// Both sides of the <see cref="ContributorCount"/> for sums over held-out rows, of tables and of trees. They are one figure. Their first
/// word counts the rows, and its upper bits the parties that have none.
/// </summary>
internal static class HeldOutContributors
{
    private const int Figure = 0;
    private const int MarkShift = 48;

    /// <summary>The warning that replaces the metrics.</summary>
    public static Diagnostic Warning(string remedy) =>
        TrainingCodes.EvaluationWithheld.Of(
            $"fewer than k-min sites hold out rows, so the evaluation is withheld: it would reveal their own figures. {remedy}"
        );

    /// <summary>Marks the sums of a party without held-out rows, and makes them random unless the contributors have been counted.</summary>
    public static void Mark(RoundOrder order, Span<long> sums)
    {
        if (order.Contributors() is not { } count || sums is not [0, ..])
        {
            return;
        }

        if (!count.Shows(Figure, order))
        {
            // The carries of 32 bits do not reach the mark.
            RandomNumberGenerator.Fill(MemoryMarshal.AsBytes(sums));
            sums[0] &= uint.MaxValue;
        }

        sums[0] += 1L << MarkShift;
    }

    /// <summary>Removes the marks, and clears the sums that are withheld. Returns the number of contributors.</summary>
    /// <param name="order">The round request.</param>
    /// <param name="sums">The aggregate.</param>
    /// <param name="parties">The parties in it.</param>
    /// <param name="kMin">The job's k_min.</param>
    /// <exception cref="RescaleException">There are enough contributors, and the others have sent random words.</exception>
    public static long Take(RoundOrder order, Span<long> sums, int parties, int kMin)
    {
        if (order.Contributors() is not { } count || sums.IsEmpty)
        {
            return parties;
        }

        long marked = sums[0] >>> MarkShift;
        if (marked > parties)
        {
            throw new UnusableSumException("more parties lack held-out rows than the round has");
        }

        sums[0] -= marked << MarkShift;
        long contributors = parties - marked;
        if (contributors < kMin || (marked > 0 && order.HasGroups))
        {
            sums.Clear();
        }
        else if (marked > 0 && !count.Shown.Contains(Figure))
        {
            throw new RescaleException(default) { Contributors = count with { Shown = new([Figure]) } };
        }

        return contributors;
    }
}
