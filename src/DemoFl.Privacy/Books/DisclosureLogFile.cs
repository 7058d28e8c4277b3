using System.Collections.Immutable;
using System.Security.Cryptography;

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

    private static ReadOnlySpan<byte> Head => "demofl book 1\n"u8;

    /// <summary>The header once budget is spent. Older releases reject it, so they cannot rewrite the log without the spending.</summary>
    private static ReadOnlySpan<byte> HeadOfSpending => "demofl book 2\n"u8;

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
    public static DisclosureLogFile Read(string path)
    {
        byte[] file = File.ReadAllBytes(path);
        int length = file.Length - SHA256.HashSizeInBytes;
        bool hasSpending = file.AsSpan().StartsWith(HeadOfSpending);
        if (
            length < Head.Length
            || !(hasSpending || file.AsSpan().StartsWith(Head))
            || !SHA256.HashData(file.AsSpan(0, length)).AsSpan().SequenceEqual(file.AsSpan(length))
        )
        {
            throw new InvalidDataException(
                $"{path} is damaged, or of a later release; restore it from a backup. This disclosure log is the only record of the dataset's earlier answers."
            );
        }

        using var reader = new BinaryReader(new MemoryStream(file, Head.Length, length - Head.Length));
        byte[] key = reader.ReadBytes(KeyBytes);
        ulong salt = BitConverter.ToUInt64(key);
        byte[] signer = reader.ReadBytes(reader.Read7BitEncodedInt());
        var (marks, isOutdated, noised) = (ReadNumbers(reader), reader.ReadBoolean(), ReadNumbers(reader));
        ImmutableArray<ExactAnswers> answers = [.. Enumerable.Range(0, reader.Read7BitEncodedInt()).Select(_ => ReadAnswers(reader, salt))];
        return new DisclosureLogFile(key, signer, marks, isOutdated, noised, answers, hasSpending ? PrivacySpending.FromStored(ReadSpending(reader)) : []);
    }

    public void Write(Stream stream)
    {
        using var content = new MemoryStream();
        using var writer = new BinaryWriter(content);
        writer.Write(Spent.IsEmpty ? Head : HeadOfSpending);
        writer.Write(Key);
        writer.Write7BitEncodedInt(Signer.Length);
        writer.Write(Signer);
        WriteNumbers(writer, Marks);
        writer.Write(IsOutdated);
        WriteNumbers(writer, Noised);

        writer.Write7BitEncodedInt(Answers.Length);
        foreach (var answers in Answers)
        {
            writer.Write(answers.Group);
            writer.Write7BitEncodedInt(answers.Least);
            writer.Write7BitEncodedInt(answers.Columns.Count);
            foreach (var (name, column) in answers.Columns)
            {
                writer.Write(name);
                foreach (int rows in column.Rows)
                {
                    writer.Write7BitEncodedInt(rows);
                }
            }
        }

        if (!Spent.IsEmpty)
        {
            var stored = PrivacySpending.ToStored(Spent);
            writer.Write7BitEncodedInt(stored.Length);
            foreach (var spending in stored)
            {
                writer.Write(spending.IsGaussian);
                writer.Write(spending.Parameter);
                writer.Write(spending.Times);
            }
        }

        writer.Flush();
        var bytes = content.GetBuffer().AsSpan(0, (int)content.Length);
        stream.Write(bytes);
        stream.Write(SHA256.HashData(bytes));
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
        var (group, least, columns) = (
            reader.ReadString(),
            reader.Read7BitEncodedInt(),
            ImmutableSortedDictionary.CreateBuilder<string, ColumnVersion>(StringComparer.Ordinal)
        );
        for (int i = reader.Read7BitEncodedInt(); i > 0; i--)
        {
            columns.Add(
                reader.ReadString(),
                new ColumnVersion(salt, [.. Enumerable.Range(0, ColumnVersion.Buckets).Select(_ => reader.Read7BitEncodedInt())])
            );
        }

        return new ExactAnswers(group, least, columns.ToImmutable());
    }
}
