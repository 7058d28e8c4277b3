using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace DemoFl.Trees;

/// <summary>An append-only run state in JSON Lines: a header, then one line per round.</summary>
internal static class JsonLog
{
    public static byte[] Line(JsonObject line) => Encoding.UTF8.GetBytes(line.ToJsonString() + "\n");

    /// <summary>The first line, with its line break.</summary>
    public static ReadOnlyMemory<byte> HeaderOf(ReadOnlyMemory<byte> log) => log[..(log.Span.IndexOf((byte)'\n') + 1)];

    /// <summary>Applies each line to a state.</summary>
    /// <exception cref="InvalidDataException">A line is malformed.</exception>
    public static T Apply<T>(T state, ReadOnlyMemory<byte> lines, Func<T, JsonNode, T> next) =>
        Guard(() =>
            Encoding
                .UTF8.GetString(lines.Span)
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Aggregate(state, (before, line) => next(before, JsonNode.Parse(line)!))
        );

    /// <summary>Turns parse failures into <see cref="InvalidDataException"/>.</summary>
    public static T Guard<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e)
            when (e
                    is JsonException
                        or InvalidOperationException
                        or NullReferenceException
                        or FormatException
                        or ArgumentException
                        or IndexOutOfRangeException
                        or OverflowException
            )
        {
            throw new InvalidDataException("The log of the tree run is malformed or truncated.", e);
        }
    }
}
