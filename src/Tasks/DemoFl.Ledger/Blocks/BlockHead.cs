using System.Buffers.Binary;
using System.Security.Cryptography;
using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>Fixed-size block header, which commits to the block's content by hash.</summary>
/// <param name="Height">Block height, from 1.</param>
/// <param name="Previous">Hash of the parent block, or of the terms at height 1.</param>
/// <param name="Writer">Party index of the proposer.</param>
/// <param name="Contributions">Hash of the contributions.</param>
/// <param name="Model">Hash of the model after this block.</param>
internal sealed record BlockHead(long Height, Hash256 Previous, int Writer, Hash256 Contributions, Hash256 Model)
{
    /// <summary>Encoded size in bytes.</summary>
    public const int Size = sizeof(long) + sizeof(int) + (3 * Hash256.Size) + (3 * sizeof(long));

    /// <summary>Proof of work only: start of mining, in Unix milliseconds.</summary>
    public long Time { get; init; }

    /// <summary>Proof of work only: expected number of hashes.</summary>
    public ulong Difficulty { get; init; }

    /// <summary>Proof of work only: the nonce with which the hash meets the target.</summary>
    public ulong Nonce { get; init; }

    /// <summary>The block hash.</summary>
    public Hash256 Hash => Hash256.Of(ToBytes());

    /// <summary>The consensus message that announces this block.</summary>
    public BlockMessage.Found Title => new(Previous, Height, Hash, Difficulty, Time);

    /// <summary>Parses a header.</summary>
    public static BlockHead Read(ReadOnlySpan<byte> bytes)
    {
        long height = BinaryPrimitives.ReadInt64LittleEndian(bytes);
        var previous = new Hash256(bytes.Slice(12, Hash256.Size));
        int writer = BinaryPrimitives.ReadInt32LittleEndian(bytes[8..]);
        var contributions = new Hash256(bytes.Slice(44, Hash256.Size));
        var model = new Hash256(bytes.Slice(76, Hash256.Size));
        return new BlockHead(height, previous, writer, contributions, model)
        {
            Time = BinaryPrimitives.ReadInt64LittleEndian(bytes[108..]),
            Difficulty = BinaryPrimitives.ReadUInt64LittleEndian(bytes[116..]),
            Nonce = BinaryPrimitives.ReadUInt64LittleEndian(bytes[124..]),
        };
    }

    /// <summary>Hashes contributions, which must be in party order.</summary>
    public static Hash256 HashOf(IEnumerable<Contribution> contributions)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Span<byte> holder = stackalloc byte[sizeof(int)];
        foreach (var contribution in contributions)
        {
            BinaryPrimitives.WriteInt32LittleEndian(holder, contribution.Holder);
            hash.AppendData(holder);
            hash.AppendData(contribution.Hash.ToArray());
        }

        return new Hash256(hash.GetHashAndReset());
    }

    /// <summary>Canonical encoding.</summary>
    public byte[] ToBytes()
    {
        byte[] bytes = new byte[Size];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, Height);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(8), Writer);
        Previous.CopyTo(bytes.AsSpan(12));
        Contributions.CopyTo(bytes.AsSpan(44));
        Model.CopyTo(bytes.AsSpan(76));
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(108), Time);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(116), Difficulty);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(124), Nonce);
        return bytes;
    }
}
