using DemoFl.V1;

namespace DemoFl.Relay.Cluster;

/// <summary>Operations on <see cref="JobNumbering"/>. Deleted numbers are ranges, so retention keeps its size constant.</summary>
internal static class JobNumbers
{
    public static bool IsDeleted(this JobNumbering numbering, uint number) => numbering.BoundsUpTo(number) % 2 == 1;

    /// <summary>The numbers of the jobs that exist, in ascending order.</summary>
    public static IEnumerable<uint> Existing(this JobNumbering numbering)
    {
        // With a bound added at each end, the pairs enclose the gaps between the deleted ranges.
        var bounds = numbering.Deleted.Prepend(1u).Append(numbering.Last + 1);
        return bounds.Chunk(2).SelectMany(gap => Range(gap[0], gap[1]));
    }

    public static void Delete(this JobNumbering numbering, uint number)
    {
        if (number == 0 || number > numbering.Last || numbering.IsDeleted(number))
        {
            return;
        }

        // A bound that is there already belongs to an adjacent range; removing it merges the two.
        foreach (uint bound in (uint[])[number, number + 1])
        {
            if (!numbering.Deleted.Remove(bound))
            {
                numbering.Deleted.Insert(numbering.BoundsUpTo(bound), bound);
            }
        }
    }

    private static IEnumerable<uint> Range(uint first, uint end)
    {
        int count = (int)(end - first);
        return Enumerable.Range(0, count).Select(i => first + (uint)i);
    }

    private static int BoundsUpTo(this JobNumbering numbering, uint number) => numbering.Deleted.Count(bound => bound <= number);
}
