using System.CommandLine;
using System.CommandLine.Completions;
using System.Globalization;

namespace DemoFl.Cli.Help;

/// <summary>
/// Describes commands and options for the help and the CLI reference. Placeholders are upper case; literal values are lower case.
/// </summary>
internal static class HelpText
{
    /// <summary>The words that invoke a command, such as <c>demofl data split</c>.</summary>
    public static string Name(Command command) =>
        command.Parents.FirstOrDefault() is Command parent ? $"{Name(parent)} {command.Name}" : "demofl";

    /// <summary>The first sentence of a command's description.</summary>
    public static string Summary(Command command) =>
        (command.Description ?? "").ReplaceLineEndings(" ").Split(". ", 2)[0].TrimEnd('.') + ".";

    /// <summary>The command line with its arguments and required options.</summary>
    public static string Usage(Command command)
    {
        if (command.Action is null)
        {
            return $"{Name(command)} COMMAND [OPTIONS]";
        }

        var arguments = command.Arguments.Select(Label);
        var required = command.Options.Where(option => option.Required).Select(Label);
        return string.Join(' ', [Name(command), .. arguments, .. required, "[OPTIONS]"]);
    }

    public static IEnumerable<(string Label, string Text)> Arguments(Command command) =>
        command.Arguments.Select(argument => (Label(argument), argument.Description ?? ""));

    public static IEnumerable<(string Label, string Text)> Options(Command command) => Rows(command.Options);

    /// <summary>The options that every command has.</summary>
    public static IEnumerable<(string Label, string Text)> CommonOptions() => Rows(new DiagnosticOptions().All);

    public static IEnumerable<(string Label, string Text)> Rows(IEnumerable<Option> options) =>
        options.Where(option => !option.Hidden).Select(option => (Label(option), Explain(option)));

    private static string Label(Argument argument)
    {
        string name = (argument.HelpName ?? argument.Name).ToUpperInvariant() + (argument.Arity.MaximumNumberOfValues > 1 ? "..." : "");
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{name}]" : name;
    }

    private static string Label(Option option) =>
        option.ValueType == typeof(bool) || option.Arity.MaximumNumberOfValues == 0
            ? option.Name
            : $"{option.Name} {option.HelpName ?? Placeholder(option)}";

    private static string Placeholder(Option option)
    {
        var type = Nullable.GetUnderlyingType(option.ValueType) ?? option.ValueType.GetElementType() ?? option.ValueType;
        if (type == typeof(FileInfo))
        {
            return "FILE";
        }

        if (type == typeof(DirectoryInfo))
        {
            return "DIR";
        }

        if (type == typeof(Uri))
        {
            return "URL";
        }

        if (option.Name.EndsWith("-port", StringComparison.Ordinal))
        {
            return "PORT";
        }

        if (type == typeof(double) || type == typeof(decimal))
        {
            return "NUMBER";
        }

        return type.IsPrimitive ? "N" : option.Name.Split('-')[^1].ToUpperInvariant();
    }

    public static string Explain(Option option)
    {
        string text = option.Description ?? "";
        string[] choices = ChoicesOf(option);
        string values = choices.Length > 0 ? $" Values: {string.Join(", ", choices)}." : "";

        // A default that depends on the machine is explained in the description.
        bool showsDefault = option.HasDefaultValue && !text.Contains("Default:", StringComparison.Ordinal);
        string preset = showsDefault ? Show(option.GetDefaultValue()) : "";
        if (option.Required)
        {
            return $"{text}{values} Required.";
        }

        return preset.Length > 0 ? $"{text}{values} Default: {preset}." : text + values;
    }

    public static string[] ChoicesOf(Option option)
    {
        if (option.ValueType == typeof(bool))
        {
            return [];
        }

        if (option.ValueType.IsEnum)
        {
            return [.. Enum.GetValues(option.ValueType).Cast<object>().Select(Show)];
        }

        return [.. option.GetCompletions(CompletionContext.Empty).Select(item => item.Label.ToLowerInvariant())];
    }

    private static string Show(object? value) =>
        value switch
        {
            null or false => "",
            Enum name => name.ToString().ToLowerInvariant(),
            Uri url => url.OriginalString,
            TimeSpan time => string.Create(CultureInfo.InvariantCulture, $"{time.TotalDays}d"),
            object[] values => string.Join(',', values.Select(Show)),
            _ => Convert.ToString(value, CultureInfo.InvariantCulture) ?? "",
        };
}
