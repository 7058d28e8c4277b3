using DemoFl.Coordinator.Rounds;
using DemoFl.Learning;
using DemoFl.Sharing;
using DemoFl.Storage;
using DemoFl.Wire;

namespace DemoFl.Coordinator.Storage;

/// <summary>The files <c>closing/round-N.sum</c>: the sum over B of a round that closes, from its closing record to its end.</summary>
internal sealed class ClosingSums(string folder)
{
    public void Prepare() => Directory.CreateDirectory(folder);

    /// <summary>Makes the sum over B durable and returns its file name and hash, for the closing record.</summary>
    public (string Name, Hash256 Hash) Save(ulong round, RingVector sum, RingVector lanes) =>
        Write(round, sum, lanes, (path, content) => DurableFile.Write(path, content));

    /// <summary>Likewise a sum that another process saved.</summary>
    public void Save(ulong round, Blob sum) => DurableFile.Write(Path.Combine(folder, NameOf(round)), sum.WriteTo);

    /// <summary>
    /// Saves the sum over B so that it survives the process, and returns its file name and hash. A power failure may damage it:
    /// <see cref="Load"/> notices that, and the round, which nobody knows as committed, is aborted.
    /// </summary>
    public (string Name, Hash256 Hash) SaveUnsynced(ulong round, RingVector sum, RingVector lanes) =>
        Write(round, sum, lanes, DurableFile.WriteUnsynced);

    /// <summary>The bytes of a round's sum, or null.</summary>
    public Blob? Find(ulong round) => Path.Combine(folder, NameOf(round)) is var path && File.Exists(path) ? Blob.OfFile(path) : null;

    /// <summary>What <see cref="Save(ulong, RingVector, RingVector)"/> wrote; null where there is nothing to finish, or the file is not what the journal says: the round can be given up.</summary>
    public RingAggregate? Load(V1.RoundClosing? closing)
    {
        if (closing?.Leaders is null || SubjectOrders.In(closing) is not { } order || !File.Exists(Path.Combine(folder, closing.SumFile)))
        {
            return null;
        }

        var saved = Blob.OfFile(Path.Combine(folder, closing.SumFile));
        var lanes = new RingVector(RingWidth.Bits64, order.SentLaneCount());
        if (saved.Length != order.LongByteLength + lanes.ByteLength || saved.Hash != Field.Hash(closing.SumHash, "sum_hash"))
        {
            return null;
        }

        // Off the heap if large: the progress that a run resumed from outlives this round.
        var vector = new RingVector((RingWidth)order.RingBits, order.Length, Blob.Allocate(LargeVectors.ValuesFor(order.LongByteLength)));
        using var stream = new BlobStream(saved);
        foreach (var chunk in vector.Chunks.Append(lanes.Memory))
        {
            stream.ReadExactly(chunk.Span);
        }

        return new RingAggregate(vector, lanes);
    }

    public void Forget(ulong round) => File.Delete(Path.Combine(folder, NameOf(round)));

    /// <summary>Removes those of all rounds up to this one.</summary>
    public void ForgetUpTo(ulong round)
    {
        foreach (string old in Directory.GetFiles(folder, "round-*.sum").Where(f => string.CompareOrdinal(Path.GetFileName(f), NameOf(round)) <= 0))
        {
            File.Delete(old);
        }
    }

    /// <summary>Removes what belongs to rounds that were cut off, but for the one to be finished.</summary>
    public void Tidy(string? unfinished)
    {
        foreach (string left in Directory.GetFiles(folder).Where(file => Path.GetFileName(file) != unfinished))
        {
            File.Delete(left);
        }
    }

    private (string Name, Hash256 Hash) Write(ulong round, RingVector sum, RingVector lanes, Action<string, Action<Stream>> writeFile)
    {
        string name = NameOf(round);
        List<ReadOnlyMemory<byte>> chunks = [.. sum.Chunks, lanes.Memory];
        var hash = HeavyWork.PassOver(sum.LongByteLength, () => Blob.HashOf(chunks));
        writeFile(Path.Combine(folder, name), stream => chunks.ForEach(chunk => stream.Write(chunk.Span)));
        return (name, hash.GetAwaiter().GetResult());
    }

    private static string NameOf(ulong round) => $"round-{round:D6}.sum";
}
