using DemoFl.Privacy;

namespace DemoFl.Analytics;

/// <summary>
/// Defends multi-column sums against differencing attacks. If an earlier answer covered nearly the same rows, the difference would expose
/// the few rows that have one column but not another. In that case m more persons are excluded, chosen at random but repeatably.
/// </summary>
internal static class RowSuppression
{
    /// <summary>The multiples of m that are tried: three, or up to ten while half of the rows remain. Sparse columns need more.</summary>
    private static int MaxMultiple(int rows, int least) => Math.Clamp(rows / least / 2, 3, 10);

    /// <summary>
    /// Returns the rows to use, ascending. If no exclusion suffices, returns all rows, and the disclosure log refuses the answer when it is
    /// recorded.
    /// </summary>
    /// <param name="table">The owner's dataset.</param>
    /// <param name="rows">The candidate rows.</param>
    /// <param name="least">The minimum row count m.</param>
    /// <param name="book">The owner's disclosure log.</param>
    /// <param name="answers">Maps a subset of rows to the disclosure that its sums would make.</param>
    public static int[] Choose(
        OwnerTable table,
        IReadOnlyCollection<int> rows,
        int least,
        OwnerBook book,
        Func<int[], ExactAnswers> answers
    )
    {
        int[] all = [.. rows];
        if (book.RefusalOf(answers(all)) is null)
        {
            return all;
        }

        // The choice depends on the row set: excluding the same rows from two sets would leave their difference exposed.
        ulong digest = table.RowHashesOf(rows);
        int[] shuffled = [.. rows.OrderBy(row => Mixing.Of(table.RowHashes[row] ^ digest))];
        int maxMultiple = MaxMultiple(table.Persons?.CountIn(all) ?? all.Length, least);
        for (int multiple = 1; multiple <= maxMultiple; multiple++)
        {
            int[] fewer = [.. WithoutFirst(table, shuffled, multiple * least).Order()];
            if (book.RefusalOf(answers(fewer)) is null)
            {
                return fewer;
            }
        }

        return all;
    }

    /// <summary>The rows without all those of the first persons among them.</summary>
    public static IEnumerable<int> WithoutFirst(OwnerTable table, int[] rows, int count)
    {
        if (table.Persons is not { } persons)
        {
            return rows.Skip(count);
        }

        var excluded = rows.Select(row => persons[row]).Distinct().Take(count).ToHashSet();
        return rows.Where(row => !excluded.Contains(persons[row]));
    }
}
