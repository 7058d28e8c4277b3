using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Reporting;
using DemoFl.Tables;

namespace DemoFl.Hosting;

/// <summary>Turns what the libraries throw at a wrong file, value or specification into the one line that the user reads.</summary>
internal static class Refusals
{
    /// <summary>
    /// Whether this is told in one line: a wrong file, value or specification, or an <see cref="InternalError"/>, which is told as a bug
    /// but must not end a service or a node that stays.
    /// </summary>
    public static bool IsExpected(Exception e) =>
        e is IOException or InvalidDataException or UnauthorizedAccessException or ArgumentException or FormatException
            or LedgerRefusalException;

    /// <summary>What the command ends with for it.</summary>
    public static int CodeOf(Exception e)
    {
        if (InternalError.Is(e))
        {
            return ExitCode.Failed;
        }

        if (e is LedgerRefusalException)
        {
            return ExitCode.Refused;
        }

        return MachineFailure.Passes(e) ? ExitCode.NotNow : ExitCode.Usage;
    }

    /// <summary>
    /// The message with what to do about it, and without the parameter's name, which .NET appends and which says nothing to a user. A message may
    /// quote a file: it must neither break the line nor steer the terminal.
    /// </summary>
    public static string Line(Exception e) => Excerpt.OfMessage(WholeLine(e));

    private static string WholeLine(Exception e)
    {
        if (InternalError.Is(e))
        {
            return InternalError.Line(e);
        }

        if (StartFolder.Explains(e))
        {
            return StartFolder.Gone;
        }

        if (e is SettingsException)
        {
            // It has a line for each error, and quotes nothing as it is.
            return e.Message;
        }

        if (e is MisfitException)
        {
            // Likewise.
            return e.Message;
        }

        string message = e is ArgumentException { ParamName: { } name } ? e.Message.Replace($" (Parameter '{name}')", "", StringComparison.Ordinal) : e.Message;
        string? advice = MachineFailure.Advice(e);
        return TextTable.Printable(advice is null || message.Contains(advice, StringComparison.Ordinal) ? message : $"{message.TrimEnd('.')}. {advice}");
    }
}
