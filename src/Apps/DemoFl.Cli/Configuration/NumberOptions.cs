using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;

namespace DemoFl.Cli.Configuration;

/// <summary>
/// Holds every option with decimals to the notation of job files. The parser alone skips commas, so that 0,5 would be 5, and it reads
/// "2-" as an amount.
/// </summary>
internal static class NumberOptions
{
    public static void ApplyTo(Command command)
    {
        foreach (var option in command.Options.Where(HasDecimals))
        {
            option.Validators.Add(RequirePlainNumbers);
        }

        foreach (var subcommand in command.Subcommands)
        {
            ApplyTo(subcommand);
        }
    }

    private static bool HasDecimals(Option option)
    {
        var type = Nullable.GetUnderlyingType(option.ValueType) ?? option.ValueType.GetElementType() ?? option.ValueType;
        return type == typeof(double) || type == typeof(float) || type == typeof(decimal);
    }

    private static void RequirePlainNumbers(OptionResult result)
    {
        foreach (string text in result.Tokens.Select(token => token.Value))
        {
            if (!double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out _))
            {
                result.AddError($"{result.Option.Name} {text} is not a number. Write it with a decimal point and no commas, as in 1500.5.");
            }
        }
    }
}
