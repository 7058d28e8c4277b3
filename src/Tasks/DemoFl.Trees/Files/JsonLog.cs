using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Protocol;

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
        {
            string text = Encoding.UTF8.GetString(lines.Span);
            var applied = state;
            foreach (string line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
            {
                applied = next(applied, JsonNode.Parse(line)!);
            }

            return applied;
        });

    /// <summary>Writes integers as an array.</summary>
    public static JsonArray ToArray(IEnumerable<long> values) => new([.. values.Select(value => (JsonNode)value)]);

    /// <summary>Writes the ids of parties as an array of hexadecimal strings.</summary>
    public static JsonArray ToArray(IEnumerable<NodeId> parties) => new([.. parties.Select(party => (JsonNode)party.Value.ToString())]);

    public static long[] Integers(JsonNode array) => [.. array.AsArray().Select(value => (long)value!)];

    public static ImmutableArray<NodeId> Parties(JsonNode array)
    {
        var hashes = array.AsArray().Select(id => Convert.FromHexString((string)id!));
        return [.. hashes.Select(hash => new NodeId(new Hash256(hash)))];
    }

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
