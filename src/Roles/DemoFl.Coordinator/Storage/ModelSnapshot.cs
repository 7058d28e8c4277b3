using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;

namespace DemoFl.Coordinator.Storage;

/// <summary>
/// A round's input state, usually a float32 model: its bytes, their hash and its wire frames, which are built once and shared by all
/// downloads. Immutable.
/// </summary>
internal sealed class ModelSnapshot
{
    private readonly Hash256? _earlier;
    private readonly IReadOnlyList<VectorFrame> _rest = [];

    public ModelSnapshot(ReadOnlySpan<float> parameters)
        : this(Blob.CopyOf(parameters)) { }

    internal ModelSnapshot(Blob content)
        : this(new SubjectState(content)) { }

    /// <param name="state">The committed state.</param>
    /// <param name="earlier">The previous state. If it is a prefix of the new one, nodes that have it fetch only the rest.</param>
    public ModelSnapshot(SubjectState state, ModelSnapshot? earlier = null)
    {
        Blob = state.Blob;
        Hash = state.Hash;
        Pieces = PiecesFrom(0);
        if (earlier is { LongByteLength: > 0 } && earlier.LongByteLength < LongByteLength && Bytes.Span.StartsWith(earlier.Bytes.Span))
        {
            _earlier = earlier.Hash;
            _rest = PiecesFrom(earlier.ByteLength);
        }
    }

    /// <summary>The job's initial state.</summary>
    public static ModelSnapshot StartOf(Job job) => job.Definition.InitialState();

    /// <summary>The content, up to 2 GiB.</summary>
    public ReadOnlyMemory<byte> Bytes => Blob.Bytes;

    /// <summary>H(W).</summary>
    public Hash256 Hash { get; }

    /// <summary>The model. A large one is memory-mapped: keep this snapshot reachable while using the span.</summary>
    public ReadOnlySpan<float> Parameters => Blob.Values.Span;

    /// <summary>The content's length, up to 2 GiB.</summary>
    public int ByteLength => checked((int)Blob.Length);

    /// <summary>The content's length at any size.</summary>
    public long LongByteLength => Blob.Length;

    internal Blob Blob { get; }

    /// <summary>The pieces, without a header.</summary>
    public IReadOnlyList<VectorFrame> Pieces { get; }

    /// <summary>The pieces that a node still needs, and the byte offset of the first.</summary>
    /// <param name="known">Hash of the state that the node already has.</param>
    public (int Offset, IReadOnlyList<VectorFrame> Pieces) Beyond(Hash256? known) =>
        known is not null && known == _earlier ? (ByteLength - _rest.Sum(piece => piece.Piece.Length), _rest) : (0, Pieces);

    private VectorFrame[] PiecesFrom(int offset) =>
        [.. Blob.Chunks(WireLimits.PieceBytes, offset).Select(piece => new VectorFrame { Piece = UnsafeByteOperations.UnsafeWrap(piece) })];
}
