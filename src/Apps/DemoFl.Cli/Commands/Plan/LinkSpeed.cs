using System.CommandLine;
using System.Globalization;

namespace DemoFl.Cli.Commands.Plan;

/// <summary>Bandwidth of a party's link in one direction.</summary>
/// <param name="BitsPerSecond">From 1e3 to 1e12.</param>
internal readonly record struct LinkSpeed(double BitsPerSecond)
{
    private const int BitsOfAByte = 8;
    private const double Slowest = 1e3,
        Fastest = 1e12;
    private static readonly (string Unit, double Bits)[] Units = [("kbit/s", 1e3), ("mbit/s", 1e6), ("gbit/s", 1e9), ("", 1e6)];

    /// <summary>Creates a command-line option that takes a bandwidth.</summary>
    public static Option<LinkSpeed?> Option(string name, string description, bool required) =>
        new(name)
        {
            Description = description,
            HelpName = "SPEED",
            Required = required,
            CustomParser = result =>
            {
                string text = result.Tokens[0].Value;
                if (Parse(text) is { } speed)
                {
                    return speed;
                }

                result.AddError($"{name} {text} is not a speed from 1kbit/s to 1000Gbit/s, such as 10Mbit/s.");
                return null;
            },
        };

    /// <summary>Parses a bandwidth; a bare number is in Mbit/s. Returns null for invalid text.</summary>
    public static LinkSpeed? Parse(string text)
    {
        var (unit, bits) = Array.Find(Units, u => text.EndsWith(u.Unit, StringComparison.OrdinalIgnoreCase));
        var number = text.AsSpan(0, text.Length - unit.Length).TrimEnd();
        if (!double.TryParse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double count))
        {
            return null;
        }

        double speed = count * bits;
        return speed is >= Slowest and <= Fastest ? new LinkSpeed(speed) : null;
    }

    /// <summary>Transfer time for the given number of bytes.</summary>
    public double SecondsFor(long bytes) => bytes * BitsOfAByte / BitsPerSecond;

    public override string ToString() =>
        BitsPerSecond switch
        {
            < 1e6 => string.Create(CultureInfo.InvariantCulture, $"{BitsPerSecond / 1e3:0.###} kbit/s"),
            < 1e9 => string.Create(CultureInfo.InvariantCulture, $"{BitsPerSecond / 1e6:0.###} Mbit/s"),
            _ => string.Create(CultureInfo.InvariantCulture, $"{BitsPerSecond / 1e9:0.###} Gbit/s"),
        };
}
