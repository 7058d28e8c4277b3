using System.Runtime.InteropServices;
using DemoFl.Identity;

namespace DemoFl.Ledger;

/// <summary>Binary file format of a block.</summary>
internal static class BlockFile
{
    private const int Version = 2;

    public static void Write(Block block, Stream stream)
    {
        using var writer = new BinaryWriter(stream, System.Text.Encoding.UTF8, leaveOpen: true);
        writer.Write(Version);
        writer.Write(block.Head.ToBytes());
        writer.Write(block.Contributions.Length);
        foreach (var contribution in block.Contributions)
        {
            Write(contribution, writer);
        }

        writer.Write(block.Attempt);
        writer.Write(block.Signatures.Length);
        foreach (var signature in block.Signatures)
        {
            writer.Write(signature.Holder);
            writer.Write(signature.Signature.Span);
        }
    }

    public static void Write(Contribution contribution, BinaryWriter writer)
    {
        writer.Write(contribution.Holder);
        if (contribution.By is { } by)
        {
            writer.Write(by.ToBytes());
        }

        writer.Write(contribution.Signature.Span);
        writer.Write(contribution.Vector.Length);
        ZigZagVarints.Write(contribution.Vector.AsSpan(), writer);
    }

    /// <param name="stream">A seekable stream.</param>
    /// <param name="terms">The ledger's configuration.</param>
    /// <param name="spares">Unused vectors of the model's length, reused before allocating.</param>
    /// <exception cref="InvalidDataException">The block is malformed, does not match the terms, or has an unsupported version.</exception>
    public static Block Read(Stream stream, LedgerTerms terms, Stack<long[]>? spares = null)
    {
        using var reader = new BinaryReader(stream, System.Text.Encoding.UTF8, leaveOpen: true);
        try
        {
            int version = reader.ReadInt32();
            if (version != Version)
            {
                throw new InvalidDataException(
                    $"it has version {version}, and this program reads {Version}; use the program that wrote it, or a later one"
                );
            }

            var head = BlockHead.Read(Exactly(reader, BlockHead.Size));

            // Hash each vector on the thread pool while the next one is read.
            var contributions = Each(Count(reader, terms.Holders.Length), () => Task.Run(NextContribution(reader, terms, spares)));
            int attempt = reader.ReadInt32();
            var signatures = Each(Count(reader, terms.Holders.Length), () =>
                new BlockSignature(Holder(reader, terms), Exactly(reader, Signature.Size))
            );
            if (stream.Position != stream.Length)
            {
                throw new InvalidDataException("it has trailing data");
            }

            var hashed = contributions.Select(hashing => hashing.GetAwaiter().GetResult());
            return new Block(head, [.. hashed], attempt, [.. signatures]);
        }
        catch (Exception e) when (e is EndOfStreamException or FormatException)
        {
            throw new InvalidDataException("it is truncated or corrupt", e);
        }
    }

    public static Contribution ReadContribution(BinaryReader reader, LedgerTerms terms) => NextContribution(reader, terms, spares: null)();

    /// <summary>Reads a contribution and defers its hashing to the returned function.</summary>
    private static Func<Contribution> NextContribution(BinaryReader reader, LedgerTerms terms, Stack<long[]>? spares)
    {
        int holder = reader.ReadInt32();
        if (terms.HasPseudonyms ? holder != -1 : holder < 0 || holder >= terms.Holders.Length)
        {
            throw new InvalidDataException("it names an unknown party");
        }

        var by = terms.HasPseudonyms ? Pseudonym.Read(Exactly(reader, Pseudonym.Size)) : null;
        byte[] signature = Exactly(reader, Signature.Size);
        var vector = ImmutableCollectionsMarshal.AsImmutableArray(Vector(reader, terms, spares));
        return () => new Contribution(holder, vector, signature, by);
    }

    private static T[] Each<T>(int count, Func<T> read)
    {
        var all = new T[count];
        for (int i = 0; i < count; i++)
        {
            all[i] = read();
        }

        return all;
    }

    private static long[] Vector(BinaryReader reader, LedgerTerms terms, Stack<long[]>? spares)
    {
        if (reader.ReadInt32() != terms.Length)
        {
            throw new InvalidDataException("a vector is not as long as the model");
        }

        long[] vector = spares is { Count: > 0 } ? spares.Pop() : GC.AllocateUninitializedArray<long>(terms.Length);
        ZigZagVarints.Read(reader.BaseStream, vector);
        return vector;
    }

    private static int Holder(BinaryReader reader, LedgerTerms terms) =>
        reader.ReadInt32() is >= 0 and var holder && holder < terms.Holders.Length
            ? holder
            : throw new InvalidDataException("it names an unknown party");

    private static int Count(BinaryReader reader, int most) =>
        reader.ReadInt32() is >= 0 and var count && count <= most
            ? count
            : throw new InvalidDataException("it has more entries than there are parties");

    private static byte[] Exactly(BinaryReader reader, int count) =>
        reader.ReadBytes(count) is { } bytes && bytes.Length == count ? bytes : throw new EndOfStreamException();
}
