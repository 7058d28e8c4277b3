using DemoFl.Learning;

namespace DemoFl.Sites;

/// <summary>The division of a dataset among simulated parties.</summary>
/// <param name="Scheme">The scheme for training examples. Held-out rows and queries take every n-th row.</param>
/// <param name="Parts">The number of partitions; 1 gives every party all the data.</param>
/// <param name="Index">The partition of this process's first party.</param>
/// <param name="Seed">The scheme's seed.</param>
internal sealed record DataPartition(string Scheme = "iid", int Parts = 1, int Index = 0, ulong Seed = 1)
{
    public int PartOf(int party) => Parts == 1 ? 0 : Index + party;

    /// <exception cref="CliException">There are too few partitions for this many parties.</exception>
    public void Require(int count)
    {
        if (Index < 0 || (Parts == 1 ? Index > 0 : Index > Parts - count))
        {
            throw new CliException($"--index {Index} with --count {count} is out of range: --parts is {Parts}.");
        }
    }

    /// <summary>The examples of each of this process's parties.</summary>
    public TrainTest[] Split(TrainTest set, int count)
    {
        Require(count);
        if (Parts == 1)
        {
            return [.. Enumerable.Repeat(set, count)];
        }

        var own = Partitioner.Split(set.Train, Scheme, Parts, Seed).Skip(Index).Take(count);
        var heldOut = Enumerable.Range(0, set.Test.Count);
        List<TrainTest> sets = [];
        foreach (var (party, rows) in own.Index())
        {
            var train = set.Train.Subset(rows);
            var test = set.Test.Subset(RowsOf(party, heldOut));
            sets.Add(set with { Train = train, Test = test });
        }

        return [.. sets];
    }

    public T[] RowsOf<T>(int party, IEnumerable<T> rows)
    {
        int part = PartOf(party);
        return [.. rows.Where((_, row) => row % Parts == part)];
    }
}
