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
}

/// <summary>One message between the relay and the agent.</summary>
/// <param name="Kind">Its kind.</param>
/// <param name="Number">The index of a carried path, the number of a connection, or an exit code.</param>
/// <param name="Text">A file's name, or a line.</param>
internal sealed record Frame(FrameKind Kind, int Number = 0, string Text = "")
{
    public byte[] Data { get; init; } = [];
}

/// <summary>
/// Carries frames between the relay and the agent under AES-GCM, with a key for each direction of one allocation. The keys follow from
/// ECDH over srun's streams and from a secret in the private folder, so neither a listener on the network nor a reader of the folder has
/// them. A line holds a small frame, or announces the file of a large one, since srun's streams are slow. Sending is thread-safe.
/// </summary>
internal sealed class SealedChannel : IDisposable
{
    private const string SecretName = "secret";
    private const string Greeting = "demofl-key ";
    private const string InFile = "@";
    private const int MaxInline = 4096;
    private const int KeyBytes = 32;
    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    private readonly Lock _gate = new();
    private readonly TextReader _input;
    private readonly TextWriter _output;
    private readonly Direction _sent;
    private readonly Direction _received;

    /// <summary>Waits for the other side, and agrees on the keys.</summary>
    /// <exception cref="IOException">The other side has ended, or the folder is not shared.</exception>
    public SealedChannel(TextReader input, TextWriter output, string folder, bool isRelay)
    {
        _input = input;
        _output = output;
        byte[] secret = File.ReadAllBytes(Path.Combine(folder, SecretName));
        using var own = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        WriteLine(Greeting + Convert.ToBase64String(own.ExportSubjectPublicKeyInfo()));
        using var other = ECDiffieHellman.Create();
        other.ImportSubjectPublicKeyInfo(Convert.FromBase64String(ReadGreeting()), out _);
        byte[] shared = own.DeriveRawSecretAgreement(other.PublicKey);
        var toAgent = new Direction(Path.Combine(folder, "to-agent"), KeyOf("demofl/v1/slurm/to-agent"u8));
        var toRelay = new Direction(Path.Combine(folder, "to-relay"), KeyOf("demofl/v1/slurm/to-relay"u8));
        _sent = isRelay ? toAgent : toRelay;
        _received = isRelay ? toRelay : toAgent;
        CryptographicOperations.ZeroMemory(shared);

        AesGcm KeyOf(ReadOnlySpan<byte> use) => new(HKDF.DeriveKey(HashAlgorithmName.SHA256, shared, KeyBytes, secret, [.. use]), TagBytes);
    }

    /// <summary>Prepares a private folder, before either side uses it.</summary>
    public static void CreateSecret(string folder) =>
        File.WriteAllBytes(Path.Combine(folder, SecretName), RandomNumberGenerator.GetBytes(KeyBytes));

    public void Send(Frame frame)
    {
        byte[] plain = BytesOf(frame);
        var box = new byte[plain.Length + TagBytes];
        using var scope = _gate.EnterScope();
        _sent.Key.Encrypt(_sent.NextNonce(), plain, box.AsSpan(0, plain.Length), box.AsSpan(plain.Length));
        if (box.Length > MaxInline)
        {
            // The file is closed before the other side looks it up, which NFS needs to show it whole.
            File.WriteAllBytes(_sent.CurrentFile, box);
        }

        WriteLine(box.Length > MaxInline ? InFile : Convert.ToBase64String(box));
    }

    /// <exception cref="IOException">The other side has ended, or the frame is not the next one that it has sent.</exception>
    public Frame Receive()
    {
        string line = _input.ReadLine() ?? throw new EndOfStreamException();
        byte[] nonce = _received.NextNonce();
        try
        {
            byte[] box = line == InFile ? Take(_received.CurrentFile) : Convert.FromBase64String(line);
            var plain = new byte[Math.Max(0, box.Length - TagBytes)];
            _received.Key.Decrypt(nonce, box.AsSpan(0, plain.Length), box.AsSpan(plain.Length), plain);
            return FrameOf(plain);
        }
        catch (Exception e) when (e is CryptographicException or FormatException or ArgumentException)
        {
            throw new IOException("A message between the node and its allocation was changed or cut off.", e);
        }
    }

    public void Dispose()
    {
        _sent.Key.Dispose();
        _received.Key.Dispose();
    }

    private static byte[] Take(string path)
    {
        byte[] content = File.ReadAllBytes(path);
        File.Delete(path);
        return content;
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

    /// <summary>A cluster's task prolog may print lines of its own first.</summary>
    private string ReadGreeting()
    {
        while (_input.ReadLine() is { } line)
        {
            if (line.StartsWith(Greeting, StringComparison.Ordinal))
            {
                return line[Greeting.Length..];
            }
        }

        throw new EndOfStreamException();
    }

    private void WriteLine(string line)
    {
        _output.Write($"{line}\n");
        _output.Flush();
    }

    /// <summary>A frame's nonce is its number, so one that is repeated, left out or reordered does not open.</summary>
    private sealed record Direction(string Prefix, AesGcm Key)
    {
        private long _frames;

        public string CurrentFile => $"{Prefix}-{_frames}";

        public byte[] NextNonce()
        {
            _frames++;
            var nonce = new byte[NonceBytes];
            BinaryPrimitives.WriteInt64LittleEndian(nonce, _frames);
            return nonce;
        }
    }
}
