using Google.Protobuf;

namespace DemoFl.Tests;

/// <summary>A span as it came, and which service sent it.</summary>
internal sealed record OtlpSpan(string Service, string Trace, string Id, string Parent, string Name, ulong Began, ulong Ended, IReadOnlyDictionary<string, string> Tags)
{
    /// <summary>Reads an ExportTraceServiceRequest.</summary>
    public static IEnumerable<OtlpSpan> ReadAll(byte[] request) =>
        from resource in Fields(request)[1].Cast<byte[]>()
        let parts = Fields(resource)
        let service = parts[1].Cast<byte[]>().Select(r => TagsOf(Fields(r)[1]).GetValueOrDefault("service.name", "")).Single()
        from scope in parts[2].Cast<byte[]>()
        from span in Fields(scope)[2].Cast<byte[]>().Select(Fields)
        select new OtlpSpan(
            service, Hex(span[1]), Hex(span[2]), Hex(span[4]), Text(span[5]), (ulong)span[7].Single(), (ulong)span[8].Single(), TagsOf(span[9]));

    private static Dictionary<string, string> TagsOf(IEnumerable<object> attributes) =>
        attributes.Cast<byte[]>().Select(Fields).ToDictionary(a => Text(a[1]), a => Value(Fields((byte[])a[2].Single())));

    /// <summary>AnyValue: a string is field 1, a whole number field 3.</summary>
    private static string Value(ILookup<int, object> value) => value[1].Any() ? Text(value[1]) : $"{value[3].SingleOrDefault()}";

    private static string Text(IEnumerable<object> field) => System.Text.Encoding.UTF8.GetString((byte[])field.Single());

    private static string Hex(IEnumerable<object> field) => Convert.ToHexStringLower((byte[])(field.SingleOrDefault() ?? Array.Empty<byte>()));

    /// <summary>The fields of a message by their numbers: bytes, or numbers.</summary>
    private static ILookup<int, object> Fields(byte[] message)
    {
        var fields = new List<(int Number, object Value)>();
        var input = new CodedInputStream(message);
        while (input.ReadTag() is var tag and not 0)
        {
            fields.Add((WireFormat.GetTagFieldNumber(tag), WireFormat.GetTagWireType(tag) switch
            {
                WireFormat.WireType.Varint => input.ReadUInt64(),
                WireFormat.WireType.Fixed64 => input.ReadFixed64(),
                WireFormat.WireType.Fixed32 => (ulong)input.ReadFixed32(),
                _ => input.ReadBytes().ToByteArray(),
            }));
        }

        return fields.ToLookup(f => f.Number, f => f.Value);
    }
}
