using System.Collections.Frozen;
using System.Globalization;

namespace DemoFl.Tables;

/// <summary>A unit of measure.</summary>
/// <param name="Measures">The physical quantity; units convert only within one.</param>
/// <param name="Size">Scale factor to the quantity's base unit.</param>
/// <param name="Zero">This unit's zero in the base unit.</param>
internal sealed record Unit(string Measures, double Size, double Zero = 0)
{
    private static readonly (Unit Unit, string[] Names)[] All =
    [
        (new("temperature", 1), ["°C", "c", "celsius", "degc", "℃"]),
        (new("temperature", 5 / 9d, -160 / 9d), ["°F", "f", "fahrenheit", "degf", "℉"]),
        (new("temperature", 1, -273.15), ["K", "kelvin"]),
        (new("mass", 1), ["kg", "kilogram", "kilograms", "kilos"]),
        (new("mass", 0.001), ["g", "gram", "grams"]),
        (new("mass", 1e-6), ["mg", "milligrams"]),
        (new("mass", 0.45359237), ["lb", "lbs", "pound", "pounds"]),
        (new("mass", 0.028349523125), ["oz", "ounces"]),
        (new("length", 1), ["m", "meter", "meters", "metre", "metres"]),
        (new("length", 0.01), ["cm", "centimeters", "centimetres"]),
        (new("length", 0.001), ["mm", "millimeters", "millimetres"]),
        (new("length", 1000), ["km", "kilometers", "kilometres"]),
        (new("length", 0.0254), ["in", "inch", "inches", "\""]),
        (new("length", 0.3048), ["ft", "foot", "feet"]),
        (new("length", 1609.344), ["mi", "mile", "miles"]),
        (new("time", 1), ["days", "day", "d"]),
        (new("time", 365.25), ["years", "year", "yrs", "yr", "y"]),
        (new("time", 30.4375), ["months", "month", "mo"]),
        (new("time", 7), ["weeks", "week"]),
        (new("time", 1 / 24d), ["hours", "hour", "hrs", "h"]),
        (new("time", 1 / 1440d), ["minutes", "min", "mins"]),
        (new("time", 1 / 86400d), ["seconds", "sec", "s"]),
        (new("speed", 1), ["m/s"]),
        (new("speed", 1 / 3.6), ["km/h", "kmh", "kph"]),
        (new("speed", 0.44704), ["mph"]),
        (new("speed", 1852 / 3600d), ["kn", "knots"]),
        (new("pressure", 1), ["mmHg"]),
        (new("pressure", 7.500617), ["kPa"]),
        (new("pressure", 0.7500617), ["hPa", "mbar"]),
        (new("volume", 1), ["l", "liters", "litres"]),
        (new("volume", 0.001), ["ml"]),
        (new("energy", 1), ["kJ"]),
        (new("energy", 4.184), ["kcal"]),
        (new("share", 1), ["%", "percent", "pct"]),
        (new("share", 100), ["shares of 1", "share", "fraction", "ratio"]),
        (new("mass in volume", 1), ["mg/dl", "mgdl"]),
        (new("mass in volume", 0.1), ["mg/l"]),
        (new("mass in volume", 100), ["g/l"]),
        (new("mass in volume", 1000), ["g/dl"]),
        (new("amount in volume", 1), ["mmol/l", "mmoll", "mmol"]),
        (new("amount in volume", 0.001), ["µmol/l", "umol/l", "μmol/l"]),
        (new("rate", 1), ["bpm", "1/min", "/min"]),
        (new("money USD", 1), ["usd", "$"]),
        (new("money EUR", 1), ["eur", "€"]),
        (new("money GBP", 1), ["gbp", "£"]),
    ];

    private static readonly FrozenDictionary<string, Unit> ByName = All.SelectMany(u =>
            u.Names.Select(n => KeyValuePair.Create(n.ToLowerInvariant(), u.Unit))
        )
        .ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>The canonical name; null for a multiple such as 10m.</summary>
    public string? Name => Array.Find(All, u => u.Unit == this).Names?[0];

    /// <summary>The other units of the same quantity, with their canonical names.</summary>
    public IEnumerable<(string Name, Unit Unit)> Relatives =>
        from entry in All
        where entry.Unit.Measures == Measures && entry.Unit != this
        select (entry.Names[0], entry.Unit);

    /// <summary>Looks up a unit by any alias, with an optional multiplier as in 10m; null if unknown.</summary>
    public static Unit? Find(string? name)
    {
        string key = (name ?? "").Replace(" ", "", StringComparison.Ordinal).Replace('º', '°').ToLowerInvariant();
        if (ByName.TryGetValue(key, out var unit))
        {
            return unit;
        }

        string number = string.Concat(key.TakeWhile(char.IsAsciiDigit));
        if (number.Length is 0 or >= 7 || !ByName.TryGetValue(key[number.Length..], out unit))
        {
            return null;
        }

        int multiplier = int.Parse(number, CultureInfo.InvariantCulture);
        return multiplier > 0 ? unit with { Size = unit.Size * multiplier } : null;
    }

    /// <summary>The conversion to another unit, value * factor + offset; null if there is none.</summary>
    /// <param name="other">The other unit.</param>
    /// <param name="name">The column's name, which may identify a concentration's analyte.</param>
    public (double Factor, double Offset)? To(Unit other, string name)
    {
        double size = Size / other.Size;
        if (Measures != other.Measures)
        {
            if (
                Substance.MassOf(name) is not { } mass
                || (Measures, other.Measures) is not (("mass in volume", "amount in volume") or ("amount in volume", "mass in volume"))
            )
            {
                return null;
            }

            size = Measures == "mass in volume" ? size / mass : size * mass;
        }

        return (ShortNumber.Of(size), ShortNumber.Of((Zero - other.Zero) / other.Size));
    }
}
