using DemoFl.Hosting.Drivers;
using DemoFl.Rounds.Functions;

namespace DemoFl.Cli.Commands.Drive;

/// <summary>
/// Reads the file in which a driver's library gives a call. Each part has its own limit, and one that exceeds it is not loaded.
/// </summary>
internal static class RequestFile
{
    private const string Returns = "returns";
    private const string MaxRows = "maxRows";
    private const int MaxParts = 16;
    private const int MaxNameBytes = 64;

    /// <summary>The largest result, with labels as large as a call may have.</summary>
    private const long MaxExampleBytes = ((long)ResultLayout.MaxNumbers * sizeof(double)) + FunctionCall.MaxBytes;

    /// <exception cref="InvalidDataException">The file is malformed, or a part is too large.</exception>
    public static DriverRequest Read(string path, string function)
    {
        var parts = ReadParts(path);
        return new DriverRequest(function, CallValue.As<MapValue>(parts["arguments"]))
        {
            SiteArguments = parts["siteArguments"] is { } bySite ? CallValue.As<MapValue>(bySite) : null,
            Returns = parts[Returns],
            MaxRows = parts[MaxRows] is { } rows ? RowsIn(rows) : null,
        };
    }

    /// <summary>R's numbers are floats.</summary>
    private static int RowsIn(CallValue value)
    {
        if (value is ArrayValue { Elements: long[] or double[], Elements.Length: 1 } number)
        {
            if (int.TryParse(number.TextAt(0), out int rows))
            {
                return rows;
            }
        }

        throw new InvalidDataException($"max_rows is no integer from 1 to {ResultLayout.MaxNumbers}.");
    }

    private static MapValue ReadParts(string path)
    {
        using var file = File.OpenRead(path);
        using var reader = new BinaryReader(file);
        if (ReadInteger(reader, int.MaxValue) != (int)ValueFormat.Tag.Map)
        {
            throw Malformed();
        }

        var parts = new MapValue();
        for (int left = ReadInteger(reader, MaxParts); left > 0; left--)
        {
            string name = System.Text.Encoding.UTF8.GetString(reader.ReadBytes(ReadInteger(reader, MaxNameBytes)));
            parts.Items[name] = ReadPart(file, isExample: name == Returns);
        }

        return parts;
    }

    private static CallValue? ReadPart(FileStream file, bool isExample)
    {
        long limit = isExample ? MaxExampleBytes : FunctionCall.MaxBytes;
        long rest = file.Length - file.Position;
        try
        {
            return new ValueReader(file, Math.Min(limit, rest)).Read();
        }
        catch (InvalidDataException) when (rest > limit)
        {
            throw isExample
                ? new InvalidDataException(
                    $"`returns` is too large: one call returns at most {ResultLayout.MaxNumbers} numbers. Split the call."
                )
                : DriverRequest.TooLarge();
        }
    }

    private static int ReadInteger(BinaryReader reader, int max)
    {
        bool hasOne = reader.BaseStream.Length - reader.BaseStream.Position >= sizeof(int);
        int number = hasOne ? reader.ReadInt32() : -1;
        return number >= 0 && number <= max ? number : throw Malformed();
    }

    private static InvalidDataException Malformed() => new("The file `request` is no map with a call's arguments.");
}
