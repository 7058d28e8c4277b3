using System.Globalization;
using System.Numerics;
using System.Text.Unicode;
using NodaTime;
using NodaTime.Text;
using Parquet.Meta;
using static System.Buffers.Binary.BinaryPrimitives;
using Converter = System.Action<DemoFl.Tables.Row, System.ReadOnlySpan<byte>>;
using Type = Parquet.Meta.Type;

namespace DemoFl.Tables;

/// <summary>Converts stored Parquet values to cells by their logical type, or by the converted type of older writers.</summary>
internal static class LogicalTypes
{
    /// <summary>Units per second.</summary>
    public const long Millis = 1_000,
        Micros = 1_000_000,
        Nanos = 1_000_000_000;

    private const int JulianDayOf1970 = 2_440_588;
    private const string Binary = "has binary data; save it as numbers or text";

    public static Converter ConverterOf(SchemaElement field, WriterHints hints) =>
        Temporal(field, hints)
        ?? (field.LogicalType, field.ConvertedType) switch
        {
            ({ DECIMAL: { } type }, _) => Decimal(field.Type, type.Scale),
            (_, ConvertedType.DECIMAL) => Decimal(field.Type, field.Scale ?? 0),
            ({ STRING: not null }, _) or (_, ConvertedType.UTF8) => (row, bytes) => row.Add(bytes),
            ({ FLOAT16: not null }, _) => (row, bytes) => CellValue.Add(row, (double)ReadHalfLittleEndian(bytes)),
            ({ UUID: not null }, _) => (row, bytes) => CellValue.Add(row, new Guid(bytes, bigEndian: true)),
            ({ INTEGER.IsSigned: false }, _) or (_, ConvertedType.UINT_32 or ConvertedType.UINT_64) => AddUnsigned,
            _ => Physical(field.Type),
        };

    private static Converter Physical(Type? type) =>
        type switch
        {
            Type.BOOLEAN => (row, bytes) => row.Add(bytes[0] == 1 ? bool.TrueString : bool.FalseString),
            Type.INT32 or Type.INT64 => (row, bytes) => CellValue.Add(row, Integer(bytes)),
            Type.FLOAT => (row, bytes) => CellValue.Add(row, ReadSingleLittleEndian(bytes)),
            Type.DOUBLE => (row, bytes) => CellValue.Add(row, ReadDoubleLittleEndian(bytes)),
            _ => AddBytes,
        };

    private static Converter? Temporal(SchemaElement field, WriterHints hints)
    {
        string zone = hints.Zones.GetValueOrDefault(field.Name, "UTC");
        return (field.LogicalType, field.ConvertedType) switch
        {
            ({ DATE: not null }, _) or (_, ConvertedType.DATE) => Timestamp("UTC", bytes =>
                Ticks(Integer(bytes) * TimeSpan.SecondsPerDay, 1)
            ),
            ({ TIMESTAMP: { } type }, _) => Timestamp(zone, bytes => Ticks(Integer(bytes), PerSecond(type.Unit))),
            (_, ConvertedType.TIMESTAMP_MILLIS) => Timestamp(zone, bytes => Ticks(Integer(bytes), Millis)),
            (_, ConvertedType.TIMESTAMP_MICROS) => Timestamp(zone, bytes => Ticks(Integer(bytes), Micros)),
            _ when field.Type == Type.INT96 => Timestamp(zone, TicksOfInt96),
            ({ TIME: { } type }, _) => Seconds(PerSecond(type.Unit)),
            (_, ConvertedType.TIME_MILLIS) => Seconds(Millis),
            (_, ConvertedType.TIME_MICROS) => Seconds(Micros),
            (_, ConvertedType.INTERVAL) => AddInterval,
            _ when hints.Durations.TryGetValue(field.Name, out long perSecond) => Seconds(perSecond),
            _ when hints.Periods.Contains(field.Name) => Unreadable("has pandas periods; convert them with to_timestamp()"),
            _ => null,
        };
    }

    private static long Integer(ReadOnlySpan<byte> bytes) =>
        bytes.Length == 4 ? ReadInt32LittleEndian(bytes) : ReadInt64LittleEndian(bytes);

    private static long PerSecond(TimeUnit unit)
    {
        if (unit.MILLIS is not null)
        {
            return Millis;
        }

        return unit.MICROS is not null ? Micros : Nanos;
    }

    private static Int128 Ticks(long count, long perSecond) => (Int128)count * TimeSpan.TicksPerSecond / perSecond;

    /// <summary>An INT96 timestamp holds the nanoseconds within a day, and then its Julian day.</summary>
    private static Int128 TicksOfInt96(ReadOnlySpan<byte> bytes)
    {
        long days = Integer(bytes[8..]) - JulianDayOf1970;
        long nanoseconds = Integer(bytes[..8]);
        return Ticks(days * TimeSpan.SecondsPerDay, 1) + Ticks(nanoseconds, Nanos);
    }

    // A decimal quotient is exact, so the result does not depend on the stored unit.
    private static Converter Seconds(long perSecond) => (row, bytes) => row.AddDuration((double)((decimal)Integer(bytes) / perSecond));

    private static Converter Unreadable(string problem) => (row, _) => row.AddUnreadable(problem);

    private static Converter Timestamp(string zoneName, Func<ReadOnlySpan<byte>, Int128> ticksSince1970)
    {
        if (ZoneOf(zoneName) is not { } zone)
        {
            return Unreadable($"has the unknown time zone '{zoneName}'; use an IANA name, such as Europe/Paris");
        }

        return (row, bytes) =>
        {
            var ticks = ticksSince1970(bytes) + DateTime.UnixEpoch.Ticks;
            var utc = new DateTime((long)Int128.Clamp(ticks, 0, DateTime.MaxValue.Ticks), DateTimeKind.Utc);
            ticks += zone.GetUtcOffset(Instant.FromDateTimeUtc(utc)).Ticks;
            if (ticks < 0 || ticks > DateTime.MaxValue.Ticks)
            {
                row.Add(ticks < 0 ? "before year 1" : "after year 9999");
            }
            else
            {
                CellValue.Add(row, new DateTime((long)ticks));
            }
        };
    }

    /// <summary>Uses Noda Time's own database: minimal containers have none, and Windows resolves IANA names only through ICU.</summary>
    private static DateTimeZone? ZoneOf(string name)
    {
        if (name.Equals("UTC", StringComparison.OrdinalIgnoreCase))
        {
            return DateTimeZone.Utc;
        }

        if (OffsetPattern.GeneralInvariantWithZ.Parse(name) is { Success: true } offset)
        {
            return DateTimeZone.ForOffset(offset.Value);
        }

        return DateTimeZoneProviders.Tzdb.GetZoneOrNull(name);
    }

    private static Converter Decimal(Type? type, int scale)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(scale, short.MaxValue);
        return (row, bytes) =>
        {
            var unscaled = new BigInteger(bytes, isBigEndian: type is not (Type.INT32 or Type.INT64));
            string digits = BigInteger.Abs(unscaled).ToString(CultureInfo.InvariantCulture).PadLeft(scale + 1, '0');
            string sign = unscaled.Sign < 0 ? "-" : "";
            string magnitude = scale == 0 ? digits : digits.Insert(digits.Length - scale, ".");
            CellValue.AddDecimal(row, sign + magnitude);
        };
    }

    private static void AddUnsigned(Row row, ReadOnlySpan<byte> bytes) =>
        CellValue.Add(row, bytes.Length == 4 ? ReadUInt32LittleEndian(bytes) : ReadUInt64LittleEndian(bytes));

    private static void AddInterval(Row row, ReadOnlySpan<byte> bytes)
    {
        long months = Integer(bytes[..4]);
        long days = Integer(bytes[4..8]);
        long microseconds = ReadUInt32LittleEndian(bytes[8..]) * 1000L;
        row.AddDuration(CellValue.IntervalSeconds(months, days, microseconds));
    }

    /// <summary>Impala and Hive store text without marking it as such.</summary>
    private static void AddBytes(Row row, ReadOnlySpan<byte> bytes)
    {
        if (Utf8.IsValid(bytes) && !bytes.ContainsAnyInRange((byte)0, (byte)8))
        {
            row.Add(bytes);
        }
        else
        {
            row.AddUnreadable(Binary);
        }
    }
}
