using System.Runtime.InteropServices;
using DemoFl.Sharing;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;

namespace DemoFl.Measurements.Bench.Scale;

/// <summary>
/// Random words that every party of a round sends, as if they were masked, and what the leader must add to make the sum of all of them nothing. Immutable.
/// </summary>
internal sealed class SharedVector(int dimension)
{
    private const int SentLanes = Lanes.Count + SumChecksum.Words;

    private static readonly byte[] LockKey = new byte[MaskSeed.Size];

    private readonly byte[] _bytes = Fill(dimension);

    /// <summary>What a party sends.</summary>
    public IReadOnlyList<VectorFrame> Pieces => field ??= Cut(_bytes);

    /// <summary>The last frame of the leader's release.</summary>
    public static VectorFrame Key => new() { LockKey = ByteString.CopyFrom(LockKey) };

    /// <summary>The counters of one example, and the checksum of an update of zeros.</summary>
    private ByteString PartyLanes => field ??= LanesOfOneExample();

    /// <summary>The leader's locked sum over so many parties.</summary>
    public (VectorHeader Header, IReadOnlyList<VectorFrame> Pieces) LockedSumOf(Protocol.Round round, int parties)
    {
        var sum = new RingVector(RingWidth.Bits32, dimension);
        var from = MemoryMarshal.Cast<byte, uint>(_bytes);
        var to = MemoryMarshal.Cast<byte, uint>(sum.Bytes);
        for (int i = 0; i < from.Length; i++) to[i] = unchecked((uint)-parties * from[i]);

        var lanes = new RingVector(RingWidth.Bits64, SentLanes);
        using var key = new MaskSeed(LockKey);
        Mask.Add(key, sum, lanes);
        var header = new VectorHeader
        {
            Key = new VectorKey { Round = round.Value, Kind = VectorKind.Locked }, ByteLength = (ulong)_bytes.Length,
            Lanes = ByteString.CopyFrom(lanes.Bytes),
        };
        return (header, Cut(sum.Bytes.ToArray()));
    }

    /// <summary>The header of a party's vector: it has one example.</summary>
    public VectorHeader HeaderOf(Protocol.NodeId party, Protocol.Round round) => new()
    {
        Key = new VectorKey { Round = round.Value, Kind = VectorKind.Masked }, ByteLength = (ulong)_bytes.Length,
        Lanes = PartyLanes, NonceHash = Field.Of(party),
    };

    /// <summary>The header of the leader's release, which is only its key.</summary>
    public static VectorHeader HeaderOfKey(Protocol.Round round, Protocol.Attempt attempt) => new()
    {
        Key = new VectorKey { Round = round.Value, Kind = VectorKind.Sum, Attempt = (uint)attempt.Number },
        HasKey = true, CompletesLocked = true,
    };

    private ByteString LanesOfOneExample()
    {
        var lanes = new RingVector(RingWidth.Bits64, SentLanes);
        lanes.AddAt(0, new Lanes(1, 0, 0, 0, 0).ToVector().Bytes);
        SumChecksum.Write(new RingVector(RingWidth.Bits32, dimension), lanes);
        return ByteString.CopyFrom(lanes.Bytes);
    }

    private static byte[] Fill(int dimension)
    {
        byte[] bytes = new byte[dimension * sizeof(uint)];
        new Random(7).NextBytes(bytes);
        return bytes;
    }

    private static VectorFrame[] Cut(byte[] bytes) =>
    [
        .. Enumerable.Range(0, (bytes.Length + WireLimits.PieceBytes - 1) / WireLimits.PieceBytes).Select(i => i * WireLimits.PieceBytes).Select(at =>
            new VectorFrame { Piece = UnsafeByteOperations.UnsafeWrap(bytes.AsMemory(at, Math.Min(WireLimits.PieceBytes, bytes.Length - at))) }),
    ];
}
