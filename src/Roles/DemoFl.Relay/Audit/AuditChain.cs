using System.Text.Json;
using DemoFl.Protocol;
using DemoFl.Storage;

namespace DemoFl.Relay.Audit;

/// <summary>Writes lines to the audit file, each linked to the one before it, also across files and restarts. Not thread-safe.</summary>
internal sealed class AuditChain(AuditFile file) : IDisposable
{
    /// <summary>In which the last line of a file is, whatever pieces of lines a full disk has left behind it.</summary>
    private const int TailBytes = 8 * AuditLine.MaxBytes;

    private ChainLink? _last;

    /// <summary>Finds the chain's last line, and watches the file from then on.</summary>
    /// <inheritdoc cref="AuditFile.Append" path="/exception"/>
    public ChainLink Open()
    {
        file.Watch();
        _last ??= Last(file.Path) ?? Last(file.Previous) ?? default;
        return _last.Value;
    }

    /// <inheritdoc cref="AuditFile.Append"/>
    public void Append(ReadOnlySpan<byte> entry)
    {
        var before = Open();
        byte[] line = AuditLine.Linked(entry, before);
        file.Append(line);
        _last = before.Then(line.AsSpan(0, line.Length - 1));
    }

    public void Dispose() => file.Dispose();

    private static ChainLink? Last(string path)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        var tail = LineFile.Read(path, TailBytes);
        ChainLink? last = null;
        foreach (var line in tail.Lines.Append(tail.Rest))
        {
            try
            {
                last = AuditLine.LinkOf(line.Span) is { } link ? new ChainLink(link.Number, Hash256.Of(line.Span)) : last;
            }
            catch (JsonException)
            {
                // A piece of a line.
            }
        }

        return last;
    }
}
