using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>Deals examples into a part to train on and one to judge by.</summary>
internal static class HoldOut
{
    /// <summary>A random deal of so many examples; at least one stays for training.</summary>
    public static (int[] Train, int[] Test) Deal(int count, double testShare, ulong seed)
    {
        var order = Enumerable.Range(0, count).ToArray();
        new SeededRandom(seed).Shuffle(order);
        var test = Math.Min(count - 1, (int)Math.Round(count * testShare));
        return (order[test..], order[..test]);
    }

    /// <summary>Holds out a share of the persons with all their rows, whatever the rows' order. At least one stays for training.</summary>
    public static (int[] Train, int[] Test) Deal(Persons persons, double testShare, ulong seed)
    {
        int[] order = Deal(persons.Rows, 0, seed).Train;
        int count = Math.Min(persons.Count - 1, (int)Math.Round(persons.Count * testShare));
        var heldOut = order.Select(persons.KeyOf).Distinct().OrderBy(key => Mixing.Of(key ^ Mixing.Of(seed))).Take(count).ToHashSet();
        var isHeldOut = order.ToLookup(row => heldOut.Contains(persons.KeyOf(row)));
        return ([.. isHeldOut[false]], [.. isHeldOut[true]]);
    }
}
