using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Storage;

namespace DemoFl.Ledger;

/// <summary>The invalid blocks that a party has rejected, one JSON line each. It is a local record and proves nothing.</summary>
/// <param name="folder">The ledger's folder.</param>
internal sealed class RejectionLog(string folder) : IDisposable
{
    private readonly string _path = Path.Combine(folder, "rejected.jsonl");
    private AppendedFile? _file;

    public void Add(LedgerEvent.Refused block)
    {
        var line = new JsonObject
        {
            ["block"] = block.Height,
            ["writer"] = block.Writer,
            ["reason"] = block.Objection,
        };
        _file ??= AppendedFile.Open(_path, AppendedFile.LengthOfLines);
        _file.Append(Encoding.UTF8.GetBytes(line.ToJsonString() + "\n"), durable: false);
    }

    public void Dispose() => _file?.Dispose();

    /// <summary>All entries, except lines that a crash has torn.</summary>
    public LedgerEvent.Refused[] Read() =>
        File.Exists(_path) ? [.. LineFile.Read(_path).Lines.Select(Parse).OfType<LedgerEvent.Refused>()] : [];

    private static LedgerEvent.Refused? Parse(ReadOnlyMemory<byte> line)
    {
        try
        {
            var json = JsonNode.Parse(line.Span);
            long? block = (long?)json?["block"];
            string? writer = (string?)json?["writer"];
            string? reason = (string?)json?["reason"];
            if (block is null || writer is null || reason is null)
            {
                return null;
            }

            return new LedgerEvent.Refused(block.Value, writer, reason);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException or ArgumentException)
        {
            return null;
        }
    }
}
