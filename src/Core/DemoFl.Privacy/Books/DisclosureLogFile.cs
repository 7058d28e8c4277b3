using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text.Json;
using DemoFl.Storage;

namespace DemoFl.Privacy;

/// <summary>The contents of a disclosure log file.</summary>
/// <param name="Key">32 random bytes.</param>
/// <param name="Signer">The private key of its <see cref="BookHead"/>s, PKCS#8.</param>
/// <param name="Marks">One random nonce per entry.</param>
/// <param name="IsOutdated">Whether a rollback was detected: another node has seen entries that the log lacks.</param>
/// <param name="Noised">Hashes of the queries answered with noise.</param>
/// <param name="Answers">The exact disclosures, oldest first.</param>
/// <param name="Spent">The privacy budget spent.</param>
internal sealed record DisclosureLogFile(
    byte[] Key,
    byte[] Signer,
    ImmutableArray<ulong> Marks,
    bool IsOutdated,
    ImmutableArray<ulong> Noised,
    ImmutableArray<ExactAnswers> Answers,
    ImmutableArray<PrivacySpending> Spent
)
{
    public const int KeyBytes = 32;

    private static ReadOnlySpan<byte> Head => "demofl book 3\n"u8;

    /// <summary>The use by each project.</summary>
    public ProjectUse[] Projects { get; init; } = [];

    /// <summary>The exact preparations of training on a sample of the rows. They restrict only each other.</summary>
    public ImmutableArray<ExactAnswers> Samples { get; init; } = [];

    /// <summary>The bin edges of all exact histograms.</summary>
    public ImmutableArray<ExactBins> Bins { get; init; } = [];

    /// <summary>The other logs whose spending is part of <see cref="Spent"/>.</summary>
    public ImmutableArray<LogAccount> Inherited { get; init; } = [];

    private IEnumerable<ColumnVersion> Sketches =>
        Answers.Concat(Samples).SelectMany(entry => entry.Columns.WithComparers(StringComparer.Ordinal).Values);

    /// <summary>Creates an empty log with fresh keys.</summary>
    public static DisclosureLogFile Create()
    {
        using var signer = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new DisclosureLogFile(
            RandomNumberGenerator.GetBytes(KeyBytes),
            signer.ExportPkcs8PrivateKey(),
            [],
            IsOutdated: false,
            [],
            [],
            []
        );
    }

    /// <exception cref="InvalidDataException">The file is corrupt, truncated or not a disclosure log.</exception>
    public static DisclosureLogFile Read(string path) =>
        SharedLogs.FindParsed(path) as DisclosureLogFile ?? Parse(File.ReadAllBytes(path), path);

    /// <inheritdoc cref="Read"/>
    public static DisclosureLogFile Parse(byte[] file, string path)
    {
        int length = file.Length - SHA256.HashSizeInBytes;
        var sections = file.AsSpan().StartsWith(Head) ? LogSections.All : LogMigration.SectionsOf(file);
        if (length < Head.Length || sections is null || !EndsWithHash(file, length))
        {
            throw new InvalidDataException(
                $"{path} is damaged, or has a later format version; restore it from a backup. "
                    + "This disclosure log is the only record of the dataset's earlier answers."
            );
        }

        using var reader = new BinaryReader(new MemoryStream(file, Head.Length, length - Head.Length));
        byte[] key = reader.ReadBytes(KeyBytes);
        ulong salt = BitConverter.ToUInt64(key);
        byte[] signer = reader.ReadBytes(reader.Read7BitEncodedInt());
        var marks = ReadNumbers(reader);
        bool isOutdated = reader.ReadBoolean();
        var noised = ReadNumbers(reader);
        ImmutableArray<ExactAnswers> answers = [.. Enumerable.Range(0, reader.Read7BitEncodedInt()).Select(_ => ReadAnswers(reader, salt))];
        var spent = sections.HasSpending ? PrivacySpending.FromStored(ReadSpending(reader)) : [];
        var projects = sections.HasProjects
            ? JsonSerializer.Deserialize(reader.ReadString(), QuestionLogJson.Default.ProjectUseArray)!
            : [];
        var log = new DisclosureLogFile(key, signer, marks, isOutdated, noised, answers, spent) { Projects = projects };
        bool hasTrailer = reader.BaseStream.Position < reader.BaseStream.Length;
        return hasTrailer ? log.ReadTrailer(reader, salt) : LogMigration.WithoutTrailer(log);
    }

    /// <summary>Whether both logs salt their sketches and noise alike.</summary>
    public bool HasKeyOf(DisclosureLogFile other) => Key.AsSpan().SequenceEqual(other.Key);

    public ProjectUse UseOf(string project) => Array.Find(Projects, use => use.Id == project) ?? ProjectUse.None(project);

    public DisclosureLogFile With(ProjectUse use) => this with { Projects = [.. Projects.Where(other => other.Id != use.Id), use] };

    public void Write(Stream stream) => stream.Write(ToBytes().Span);

    public ReadOnlyMemory<byte> ToBytes()
    {
        // The sketches are nearly all of a long log, and a buffer that has room for them need not grow.
        const int PerSketch = 100;
        int room = Sketches.Sum(sketch => sketch.Stored.Bytes.Length + PerSketch) + (Marks.Length * 32) + 4096;
        using var content = new MemoryStream(room);
        using var writer = new BinaryWriter(content);
        writer.Write(Head);
        writer.Write(Key);
        writer.Write7BitEncodedInt(Signer.Length);
        writer.Write(Signer);
        WriteNumbers(writer, Marks);
        writer.Write(IsOutdated);
        WriteNumbers(writer, Noised);
        WriteAnswers(writer, Answers);
        WriteSpending(writer, Spent);
        writer.Write(JsonSerializer.Serialize(Projects, QuestionLogJson.Default.ProjectUseArray));
        WriteTrailer(writer);
        writer.Flush();
        content.Write(SHA256.HashData(content.GetBuffer().AsSpan(0, (int)content.Length)));
        return content.GetBuffer().AsMemory(0, (int)content.Length);
    }

    private void WriteTrailer(BinaryWriter writer)
    {
        WriteAnswers(writer, Samples);
        WriteNumbers(writer, [.. Bins.Concat(ChecksumsAsBins()).SelectMany(bins => new[] { bins.Column, bins.Edges })]);
        foreach (var (zeros, empties) in Sketches.Select(sketch => sketch.Blanks ?? (-1, -1)))
        {
            writer.Write(zeros);
            writer.Write(empties);
        }

        foreach (var account in Inherited)
        {
            writer.Write(account.Id);
            writer.Write(account.Entries);
            WriteSpending(writer, account.Spent);
        }
    }

    private DisclosureLogFile ReadTrailer(BinaryReader reader, ulong salt)
    {
        var log = this with
        {
            Samples = [.. Enumerable.Range(0, reader.Read7BitEncodedInt()).Select(_ => ReadAnswers(reader, salt))],
            Bins = [.. ReadNumbers(reader).Chunk(2).Select(pair => new ExactBins(pair[0], pair[1]))],
        };
        foreach (var sketch in log.Sketches)
        {
            int zeros = reader.ReadInt32();
            int empties = reader.ReadInt32();
            sketch.Blanks = zeros < 0 ? null : (zeros, empties);
        }

        List<LogAccount> inherited = [];
        while (reader.BaseStream.Position < reader.BaseStream.Length)
        {
            inherited.Add(new LogAccount(reader.ReadUInt64(), reader.ReadInt32(), PrivacySpending.FromStored(ReadSpending(reader))));
        }

        return log.WithChecksumsFromBins() with
        {
            Inherited = [.. inherited],
        };
    }

    /// <summary>Each checksum is stored like the bins of a column that no table has.</summary>
    private IEnumerable<ExactBins> ChecksumsAsBins() =>
        Sketches.Where(sketch => sketch.Checksum is not null).Select(sketch => new ExactBins(sketch.Stored.Key, sketch.Checksum!.Value));

    /// <summary>Sketches with the same buckets take their checksums in the order in which they were written.</summary>
    private DisclosureLogFile WithChecksumsFromBins()
    {
        List<ExactBins> bins = [.. Bins];
        foreach (var sketch in Sketches)
        {
            ulong key = sketch.HashOfBuckets();
            int index = bins.FindIndex(pair => pair.Column == key);
            if (index >= 0)
            {
                sketch.Checksum = bins[index].Edges;
                bins.RemoveAt(index);
            }
        }

        return this with
        {
            Bins = [.. bins],
        };
    }

    private static bool EndsWithHash(ReadOnlySpan<byte> file, int contentLength)
    {
        byte[] hash = SHA256.HashData(file[..contentLength]);
        return file[contentLength..].SequenceEqual(hash);
    }

    private static void WriteSpending(BinaryWriter writer, ImmutableArray<PrivacySpending> spent)
    {
        var stored = PrivacySpending.ToStored(spent);
        writer.Write7BitEncodedInt(stored.Length);
        foreach (var spending in stored)
        {
            writer.Write(spending.IsGaussian);
            writer.Write(spending.Parameter);
            writer.Write(spending.Times);
        }
    }

    private static void WriteAnswers(BinaryWriter writer, ImmutableArray<ExactAnswers> entries)
    {
        writer.Write7BitEncodedInt(entries.Length);
        foreach (var answers in entries)
        {
            writer.Write(answers.Group);
            writer.Write7BitEncodedInt(answers.Least);
            writer.Write7BitEncodedInt(answers.Columns.Count);
            foreach (var (name, column) in answers.Columns)
            {
                writer.Write(name);
                writer.Write(column.Stored.Bytes);
            }
        }
    }

    private static ImmutableArray<ulong> ReadNumbers(BinaryReader reader) =>
        [.. Enumerable.Range(0, reader.Read7BitEncodedInt()).Select(_ => reader.ReadUInt64())];

    private static void WriteNumbers(BinaryWriter writer, ImmutableArray<ulong> numbers)
    {
        writer.Write7BitEncodedInt(numbers.Length);
        foreach (ulong number in numbers)
        {
            writer.Write(number);
        }
    }

    private static ImmutableArray<PrivacySpending> ReadSpending(BinaryReader reader) =>
        [
            .. Enumerable
                .Range(0, reader.Read7BitEncodedInt())
                .Select(_ => new PrivacySpending(reader.ReadBoolean(), reader.ReadDouble(), reader.ReadInt64())),
        ];

    private static ExactAnswers ReadAnswers(BinaryReader reader, ulong salt)
    {
        string group = reader.ReadString();
        int least = reader.Read7BitEncodedInt();
        var columns = ImmutableSortedDictionary.CreateBuilder<string, ColumnVersion>(StringComparer.Ordinal);
        for (int i = reader.Read7BitEncodedInt(); i > 0; i--)
        {
            string name = reader.ReadString();
            var rows = new int[ColumnVersion.Buckets];
            for (int bucket = 0; bucket < rows.Length; bucket++)
            {
                rows[bucket] = reader.Read7BitEncodedInt();
            }

            columns.Add(name, new ColumnVersion(salt, rows));
        }

        return new ExactAnswers(group, least, columns.ToImmutable());
    }
}
