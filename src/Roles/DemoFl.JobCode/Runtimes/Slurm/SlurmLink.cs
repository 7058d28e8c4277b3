namespace DemoFl.JobCode;

/// <summary>
/// Carries messages over srun's streams. They are slow, so a line holds a small message, or announces the file of a large one.
/// </summary>
/// <param name="input">The other side's lines.</param>
/// <param name="output">This side's lines.</param>
/// <param name="folder">The allocation's private folder, on the shared file system.</param>
/// <param name="isRelay">Whether this side is the relay.</param>
internal sealed class SlurmLink(TextReader input, TextWriter output, string folder, bool isRelay) : IMessageLink
{
    private const string SecretName = "secret";
    private const string Greeting = "demofl-link ";
    private const string InFile = "@";
    private const int MaxInline = 4096;

    private long _written;
    private long _read;

    /// <summary>Prepares a private folder, before either side uses it.</summary>
    public static void CreateSecret(string folder) => WriteNew(Path.Combine(folder, SecretName), SealedChannel.NewSecret());

    /// <exception cref="IOException">The other side has ended, or the folder is not shared.</exception>
    public SealedChannel Seal() => new(this, File.ReadAllBytes(Path.Combine(folder, SecretName)), isRelay);

    public void Write(byte[] message)
    {
        bool isLarge = message.Length > MaxInline;
        if (isLarge)
        {
            // The file is closed before the other side looks it up, which NFS needs to show it whole.
            WriteNew(FileOf(toAgent: isRelay, _written), message);
        }

        string line = isLarge ? InFile : Convert.ToBase64String(message);
        output.Write(_written == 0 ? $"{Greeting}{line}\n" : $"{line}\n");
        output.Flush();
        _written++;
    }

    public byte[] Read()
    {
        string line = _read == 0 ? ReadFirstLine() : ReadLine();
        string path = FileOf(toAgent: !isRelay, _read);
        _read++;
        if (line == InFile)
        {
            byte[] content = File.ReadAllBytes(path);
            File.Delete(path);
            return content;
        }

        try
        {
            return Convert.FromBase64String(line);
        }
        catch (FormatException e)
        {
            throw new IOException("A line between the node and its allocation was changed or cut off.", e);
        }
    }

    /// <summary>Fails if the name exists, so it follows no link.</summary>
    private static void WriteNew(string path, byte[] content)
    {
        using var file = new FileStream(path, FileMode.CreateNew, FileAccess.Write);
        file.Write(content);
    }

    private string FileOf(bool toAgent, long number) => Path.Combine(folder, toAgent ? $"to-agent-{number}" : $"to-relay-{number}");

    private string ReadLine() => input.ReadLine() ?? throw new EndOfStreamException();

    /// <summary>A cluster's task prolog may print lines of its own first.</summary>
    private string ReadFirstLine()
    {
        while (true)
        {
            string line = ReadLine();
            if (line.StartsWith(Greeting, StringComparison.Ordinal))
            {
                return line[Greeting.Length..];
            }
        }
    }
}
