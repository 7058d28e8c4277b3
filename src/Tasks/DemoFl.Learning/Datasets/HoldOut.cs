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
        ulong[] keys = [.. Enumerable.Range(0, persons.Rows).Select(persons.KeyOf)];
        int count = Math.Min(persons.Count - 1, (int)Math.Round(persons.Count * testShare));
        var heldOut = keys.Distinct().OrderBy(key => RankOf(key, seed)).Take(count).ToHashSet();
        return Deal(Array.ConvertAll(keys, heldOut.Contains), seed);
    }

    /// <summary>Deals rows whose sides are known, in the order that the other deals give them.</summary>
    public static (int[] Train, int[] Test) Deal(bool[] isHeldOut, ulong seed)
    {
        int[] order = Deal(isHeldOut.Length, 0, seed).Train;
        return (Array.FindAll(order, row => !isHeldOut[row]), Array.FindAll(order, row => isHeldOut[row]));
    }

    /// <summary>Whether a person who joins a table later is held out. No other row has a say.</summary>
    public static bool DrawsNewcomer(ulong key, double testShare, ulong seed) => RankOf(key, seed) < testShare * ulong.MaxValue;

    private static ulong RankOf(ulong key, ulong seed) => Mixing.Of(key ^ Mixing.Of(seed));
}
