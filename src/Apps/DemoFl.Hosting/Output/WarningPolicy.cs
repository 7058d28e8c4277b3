using DemoFl.Jobs;

namespace DemoFl.Hosting.Output;

/// <summary>The options <c>--ignore-warning</c> and <c>--fail-on-warning</c>, which the command and the C# API share.</summary>
internal static class WarningPolicy
{
    public const string IgnoreFlag = "--ignore-warning";
    public const string FailFlag = "--fail-on-warning";

    /// <summary>The codes in the option's values, each of which may list several with commas.</summary>
    /// <exception cref="CliException">A code is unknown.</exception>
    public static string[] IgnoredCodes(IEnumerable<string> values)
    {
        string[] codes = [.. values.SelectMany(value => value.Split(',', StringSplitOptions.TrimEntries))];
        if (codes.Except(RetiredCodes.Names).FirstOrDefault(code => DiagnosticCatalog.Find(code) is null) is not { } unknown)
        {
            return codes;
        }

        string? nearest = new KnownKeys(DiagnosticCatalog.All.Select(code => code.Name)).Nearest(unknown.Trim('[', ']'));
        string hint = nearest is null ? "." : $"; did you mean '{nearest}'?";
        throw new CliException(
            $"{IgnoreFlag}: '{TextTable.Printable(unknown)}' is not a code{hint} "
                + "A warning ends with its code in brackets, and docs/reference/diagnostics.md lists all codes."
        );
    }

    /// <summary>The message with which finished work fails on its warnings; null if it has none.</summary>
    public static string? FailureOf(DiagnosticSink sink)
    {
        string codes = TextTable.Printable(string.Join(", ", sink.All.Warnings().Select(warning => warning.Code).Distinct()));
        return codes.Length == 0
            ? null
            : $"{FailFlag} is set, and there are warnings: {codes}. The result is kept. Fix their causes, or list them in {IgnoreFlag}.";
    }
}
