using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace DemoFl.Institution.Tests.Hostile;

/// <summary>Generates small messages that are expensive to parse, for every field of a message type at any depth.</summary>
internal static class CostlyFrames
{
    private const int Size = 64 * 1024;
    private const int UnknownField = 1000;

    private static readonly byte[] AlmostTwoGiB = [0xFF, 0xFF, 0xFF, 0xFF, 0x07];
    private static readonly byte[] UnknownNumber = [.. Tag(UnknownField, WireFormat.WireType.Varint), 1];

    /// <summary>Each frame's name and bytes. The sample has the first eight and every seventh, which meets each kind in turn.</summary>
    public static IEnumerable<(string Name, byte[] Bytes)> Of(Type message) =>
        Of(((IMessage)Activator.CreateInstance(message)!).Descriptor, [], bytes => bytes)
            .Where((_, index) => Effort.IsExhaustive || index < 8 || index % 7 == 0);

    private static IEnumerable<(string Name, byte[] Bytes)> Of(
        MessageDescriptor type,
        MessageDescriptor[] around,
        Func<byte[], byte[]> wrap
    )
    {
        string at = string.Join('.', [.. around.Select(t => t.Name), type.Name]);
        yield return ($"{at}: bytes that claim 2 GiB", wrap(Lie(UnknownField)));
        yield return ($"{at}: groups without end", wrap([.. Enumerable.Repeat((byte)0x0B, Size)]));
        foreach (
            var field in type
                .Fields.InDeclarationOrder()
                .Where(f => f.FieldType is FieldType.Message or FieldType.Bytes or FieldType.String)
        )
        {
            yield return ($"{at}.{field.Name} claims 2 GiB", wrap([.. Lie(field.FieldNumber), .. Lie(UnknownField)]));
            yield return (
                $"{at}.{field.Name} again and again, empty",
                wrap(Filled([.. Tag(field.FieldNumber, WireFormat.WireType.LengthDelimited), 0]))
            );
            if (field.FieldType != FieldType.Message)
            {
                continue;
            }

            yield return ($"{at}.{field.Name} in pieces", wrap(Filled(Within(field, UnknownNumber))));
            if (!around.Contains(field.MessageType) && field.MessageType != type)
            {
                foreach (var frame in Of(field.MessageType, [.. around, type], bytes => wrap(Within(field, bytes))))
                {
                    yield return frame;
                }
            }
        }
    }

    private static byte[] Filled(byte[] piece)
    {
        byte[] filled = new byte[Size / piece.Length * piece.Length];
        for (int at = 0; at < filled.Length; at += piece.Length)
        {
            piece.CopyTo(filled, at);
        }

        return filled;
    }

    private static byte[] Lie(int field) => [.. Tag(field, WireFormat.WireType.LengthDelimited), .. AlmostTwoGiB];

    private static byte[] Within(FieldDescriptor field, byte[] content) =>
        [.. Tag(field.FieldNumber, WireFormat.WireType.LengthDelimited), .. Varint((uint)content.Length), .. content];

    private static byte[] Tag(int field, WireFormat.WireType type) => Varint(WireFormat.MakeTag(field, type));

    private static byte[] Varint(uint value) => value < 0x80 ? [(byte)value] : [(byte)(value | 0x80), .. Varint(value >> 7)];
}
