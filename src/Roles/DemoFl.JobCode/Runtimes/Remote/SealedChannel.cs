using System.Buffers.Binary;
using System.Security.Cryptography;

namespace DemoFl.JobCode;

internal enum FrameKind : byte
{
    Launch,
    FilePart,
    FileEnd,
    FileRemoved,
    Start,
    Unenforced,
    Refused,
    Started,
    Input,
    Output,
    Listening,
    Connect,
    Transfer,
    Disconnect,
    Exit,
    Hello,
    Probe,
}

/// <summary>One message between the relay and the agent.</summary>
/// <param name="Kind">Its kind.</param>
/// <param name="Number">The index of a carried path, the number of a connection, or an exit code.</param>
/// <param name="Text">A file's name, or a line.</param>
internal sealed record Frame(FrameKind Kind, int Number = 0, string Text = "")
{
    public byte[] Data { get; init; } = [];
}

/// <summary>Carries whole messages in order, each way. One thread writes at a time, and one reads.</summary>
internal interface IMessageLink
{
    void Write(byte[] message);

    /// <exception cref="IOException">The other side has ended, or has sent no message.</exception>
    byte[] Read();
}

/// <summary>
/// Carries frames between the relay and the agent under AES-GCM, with a key for each direction of one allocation. The keys follow from
/// ECDH over the link and from a secret that the agent gets in another way, so neither a listener on the network nor a reader of the
/// secret has them. Sending is thread-safe.
/// </summary>
internal sealed class SealedChannel : IDisposable
{
    private const int KeyBytes = 32;
    private const int NonceBytes = 12;
    private const int TagBytes = 16;
    private const string Changed = "A message between the node and its allocation was changed or cut off.";

    private readonly Lock _gate = new();
    private readonly IMessageLink _link;
    private readonly Direction _sent;
    private readonly Direction _received;

    /// <summary>Waits for the other side, and agrees on the keys. Only its first frame shows that it has the secret.</summary>
    /// <exception cref="IOException">The other side has ended, or has sent no key.</exception>
    public SealedChannel(IMessageLink link, byte[] secret, bool isRelay)
    {
        _link = link;
        byte[] shared = Agree(link);
        var toAgent = new Direction(KeyOf("demofl/v1/remote/to-agent"u8));
        var toRelay = new Direction(KeyOf("demofl/v1/remote/to-relay"u8));
        _sent = isRelay ? toAgent : toRelay;
        _received = isRelay ? toRelay : toAgent;
        CryptographicOperations.ZeroMemory(shared);

        AesGcm KeyOf(ReadOnlySpan<byte> use) => new(HKDF.DeriveKey(HashAlgorithmName.SHA256, shared, KeyBytes, secret, [.. use]), TagBytes);
    }

    public static byte[] NewSecret() => RandomNumberGenerator.GetBytes(KeyBytes);

    public void Send(Frame frame)
    {
        byte[] plain = BytesOf(frame);
        var box = new byte[plain.Length + TagBytes];
        using var scope = _gate.EnterScope();
        _sent.Key.Encrypt(_sent.NextNonce(), plain, box.AsSpan(0, plain.Length), box.AsSpan(plain.Length));
        _link.Write(box);
    }

    /// <exception cref="IOException">The other side has ended, or the frame is not the next one that it has sent.</exception>
    public Frame Receive()
    {
        byte[] box = _link.Read();
        byte[] nonce = _received.NextNonce();
        try
        {
            var plain = new byte[Math.Max(0, box.Length - TagBytes)];
            _received.Key.Decrypt(nonce, box.AsSpan(0, plain.Length), box.AsSpan(plain.Length), plain);
            return FrameOf(plain);
        }
        catch (Exception e) when (e is CryptographicException or FormatException or ArgumentException)
        {
            throw new IOException(Changed, e);
        }
    }

    public void Dispose()
    {
        _sent.Key.Dispose();
        _received.Key.Dispose();
    }

    private static byte[] Agree(IMessageLink link)
    {
        using var own = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        using var other = ECDiffieHellman.Create();
        link.Write(own.ExportSubjectPublicKeyInfo());
        try
        {
            other.ImportSubjectPublicKeyInfo(link.Read(), out _);
            return own.DeriveRawSecretAgreement(other.PublicKey);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new IOException(Changed, e);
        }
    }

    private static byte[] BytesOf(Frame frame)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write((byte)frame.Kind);
        writer.Write(frame.Number);
        writer.Write(frame.Text);
        writer.Write(frame.Data);
        return bytes.ToArray();
    }

    private static Frame FrameOf(byte[] bytes)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes));
        var frame = new Frame((FrameKind)reader.ReadByte(), reader.ReadInt32(), reader.ReadString());
        return frame with { Data = bytes[(int)reader.BaseStream.Position..] };
    }

    /// <summary>A frame's nonce is its number, so one that is repeated, left out or reordered does not open.</summary>
    private sealed record Direction(AesGcm Key)
    {
        private long _frames;

        public byte[] NextNonce()
        {
            _frames++;
            var nonce = new byte[NonceBytes];
            BinaryPrimitives.WriteInt64LittleEndian(nonce, _frames);
            return nonce;
        }
    }
}
