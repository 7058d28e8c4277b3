using System.Buffers.Binary;
using System.Text;
using System.Text.Json;

namespace DemoFl.Trees;

/// <summary>Parses a JSON or UBJSON model into dictionaries, arrays and doubles. Numeric arrays become double[].</summary>
internal static class ModelDocument
{
    /// <summary>Nesting limit, above that of any valid model.</summary>
    private const int MaxDepth = 32;

    /// <exception cref="InvalidDataException">The file is neither JSON nor UBJSON.</exception>
    public static Dictionary<string, object> Parse(ReadOnlySpan<byte> file)
    {
        try
        {
            // In UBJSON the opening brace is followed by the first key's length marker.
            bool isBinary = file.Length > 1 && file[0] == '{' && file[1] == 'L';
            object all;
            if (isBinary)
            {
                int at = 0;
                all = Value(file, ref at, (char)file[at++], MaxDepth);
            }
            else
            {
                using var json = JsonDocument.Parse(file.ToArray());
                all = Value(json.RootElement);
            }

            return all as Dictionary<string, object> ?? throw new InvalidDataException("The model file does not contain a JSON object.");
        }
        catch (Exception e) when (e is JsonException or ArgumentException or IndexOutOfRangeException or OverflowException)
        {
            throw new InvalidDataException("The file is not an XGBoost model in JSON or UBJSON format.", e);
        }
    }

    private static bool HasOnlyNumbers(JsonElement array) =>
        array.GetArrayLength() > 0 && array.EnumerateArray().All(item => item.ValueKind == JsonValueKind.Number);

    private static object Value(JsonElement element) =>
        element.ValueKind switch
        {
            JsonValueKind.Object => element.EnumerateObject().ToDictionary(p => p.Name, p => Value(p.Value)),
            JsonValueKind.Array when HasOnlyNumbers(element) => element.EnumerateArray().Select(item => item.GetDouble()).ToArray(),
            JsonValueKind.Array => element.EnumerateArray().Select(Value).ToArray(),
            JsonValueKind.Number => element.GetDouble(),
            JsonValueKind.String => element.GetString()!,
            _ => element.ValueKind == JsonValueKind.True,
        };

    private static object Value(ReadOnlySpan<byte> file, ref int at, char type, int depth)
    {
        switch (type)
        {
            case '{' when depth > 0:
                var members = new Dictionary<string, object>();
                while (file[at] != '}')
                {
                    string name = Text(file, ref at);
                    members[name] = Value(file, ref at, (char)file[at++], depth - 1);
                }

                at++;
                return members;
            case '[' when depth > 0:
                return Array(file, ref at, depth - 1);
            case 'S':
                return Text(file, ref at);
            case 'T' or 'F' or 'Z':
                return type == 'T';
            default:
                return Number(file, ref at, type);
        }
    }

    private static object Array(ReadOnlySpan<byte> file, ref int at, int depth)
    {
        char? type = null;
        if (file[at] == '$')
        {
            type = (char)file[at + 1];
            at += 2;
        }

        if (file[at] != '#')
        {
            var open = new List<object>();
            while (file[at] != ']')
            {
                open.Add(Value(file, ref at, (char)file[at++], depth));
            }

            at++;
            return Together(open);
        }

        at++;
        int length = checked((int)Number(file, ref at, (char)file[at++]));
        if (length < 0 || length > file.Length - at)
        {
            throw new ArgumentException("An array is longer than the file.");
        }

        if (type is { } one)
        {
            double[] numbers = new double[length];
            for (int i = 0; i < length; i++)
            {
                numbers[i] = Number(file, ref at, one);
            }

            return numbers;
        }

        var all = new List<object>(length);
        for (int i = 0; i < length; i++)
        {
            all.Add(Value(file, ref at, (char)file[at++], depth));
        }

        return Together(all);
    }

    /// <summary>Returns double[] if all values are numbers, otherwise object[].</summary>
    private static object Together(List<object> values)
    {
        double[] numbers = [.. values.OfType<double>()];
        return numbers.Length > 0 && numbers.Length == values.Count ? numbers : values.ToArray();
    }

    private static string Text(ReadOnlySpan<byte> file, ref int at)
    {
        int length = checked((int)Number(file, ref at, (char)file[at++]));
        string text = Encoding.UTF8.GetString(file.Slice(at, length));
        at += length;
        return text;
    }

    private static double Number(ReadOnlySpan<byte> file, ref int at, char type)
    {
        var rest = file[at..];
        (double value, int length) = type switch
        {
            'i' => ((sbyte)rest[0], 1),
            'U' => (rest[0], 1),
            'I' => (BinaryPrimitives.ReadInt16BigEndian(rest), 2),
            'l' => (BinaryPrimitives.ReadInt32BigEndian(rest), 4),
            'L' => (BinaryPrimitives.ReadInt64BigEndian(rest), 8),
            'd' => (BinaryPrimitives.ReadSingleBigEndian(rest), 4),
            'D' => (BinaryPrimitives.ReadDoubleBigEndian(rest), 8),
            _ => throw new ArgumentException($"There is no type '{type}'."),
        };
        at += length;
        return value;
    }
}
