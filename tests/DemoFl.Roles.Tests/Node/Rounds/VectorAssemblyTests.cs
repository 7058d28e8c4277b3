using DemoFl.Node.Rounds;
using DemoFl.Sharing;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;

namespace DemoFl.Node.Tests.Rounds;

public sealed class VectorAssemblyTests
{
    private const int ByteLength = 15 * 4;
    private readonly VectorAssembly _assembly = new(Some.Spec());
    private readonly byte[] _words = [.. Enumerable.Range(1, ByteLength).Select(i => (byte)i)];
    private readonly byte[] _lanes = [.. Enumerable.Range(100, Lanes.Count * 8).Select(i => (byte)i)];

    [Fact]
    public void Append_PiecesInOrder_PutsTheVectorTogether()
    {
        _assembly.Append(Piece(0, 20));
        Assert.False(_assembly.IsComplete);
        _assembly.Append(Piece(20, 40));

        Assert.True(_assembly.IsComplete);
        Assert.Equal(_words, _assembly.Vector.Bytes.ToArray());
        Assert.Equal(_lanes, _assembly.Lanes.Bytes.ToArray());
    }

    [Fact]
    public void Append_Gap_IsRefused()
    {
        _assembly.Append(Piece(0, 20));

        Assert.Throws<WireFormatException>(() => _assembly.Append(Piece(24, 36)));
    }

    [Fact]
    public void Append_LaterPieceAgain_IsRefused()
    {
        _assembly.Append(Piece(0, 20));
        _assembly.Append(Piece(20, 20));

        Assert.Throws<WireFormatException>(() => _assembly.Append(Piece(20, 20)));
        Assert.False(_assembly.IsComplete);
    }

    [Fact]
    public void Append_FirstPieceAgain_BeginsAnewUntilTheVectorIsWhole()
    {
        _assembly.Append(Piece(0, 20));
        _assembly.Append(Piece(0, 40));
        _assembly.Append(Piece(40, 20));

        Assert.Equal(_words, _assembly.Vector.Bytes.ToArray());
        Assert.Throws<WireFormatException>(() => _assembly.Append(Piece(0, 20)));
    }

    [Fact]
    public void Append_PieceWithOneThingWrong_IsRefused()
    {
        Action<VectorPiece>[] wrongs = [p => p.ByteLength = ByteLength + 4, p => p.Words = ByteString.CopyFrom(new byte[ByteLength + 1]), p => p.Lanes = ByteString.Empty];
        Assert.All(wrongs, wrong =>
        {
            var piece = Piece(0, 20);
            wrong(piece);
            Assert.Throws<WireFormatException>(() => _assembly.Append(piece));
        });
    }

    [Fact]
    public void Clear_LeavesZeros()
    {
        _assembly.Append(Piece(0, ByteLength));

        _assembly.Clear();

        Assert.All(_assembly.Vector.Bytes.ToArray().Concat(_assembly.Lanes.Bytes.ToArray()), b => Assert.Equal(0, b));
    }

    private VectorPiece Piece(int offset, int length) => new()
    {
        ByteLength = ByteLength, Offset = (ulong)offset, Words = ByteString.CopyFrom(_words, offset, length),
        Lanes = offset == 0 ? ByteString.CopyFrom(_lanes) : ByteString.Empty,
    };
}
