using System.CommandLine;
using DemoFl.Wire;

namespace DemoFl.Cli;

/// <summary>The options about warnings that every command has, and the sink that they set up.</summary>
internal sealed class DiagnosticOptions
{
    private readonly Option<bool> _fail = new(WarningPolicy.FailFlag)
    {
        Description = "Finish the work and keep its result, but exit with code 6 if there was a warning.",
        Recursive = true,
    };

    private readonly Option<string[]> _ignore = new(WarningPolicy.IgnoreFlag)
    {
        HelpName = "CODE",
        Description = "Neither print nor fail on this code (repeatable, or with commas). Files and JSON still have them.",
        Recursive = true,
    };

    private readonly Option<DiagnosticFormat> _format = new("--diagnostics")
    {
        HelpName = "FORMAT",
        Description = "With json, standard error has one object for each warning or note, ignored ones included.",
        DefaultValueFactory = _ => DiagnosticFormat.Text,
        Recursive = true,
    };

    private readonly Option<bool> _forward = new(Flags.ForwardDiagnostics)
    {
        Description = "Write the diagnostics that are not among the events as JSON. For use by a parent process.",
        Hidden = true,
        Recursive = true,
    };

    private readonly Option<string?> _packageProtocol = new("--package-protocol")
    {
        Description = "The protocol version of the package that runs the command. For use by the Python and R packages.",
        Hidden = true,
        Recursive = true,
    };

    private enum DiagnosticFormat
    {
        Text,
        Json,
    }

    public Option[] All => [_fail, _ignore, _format, _forward, _packageProtocol];

    /// <summary>Whether the running command writes each diagnostic to standard error as JSON, in place of its text.</summary>
    public static bool WritesJson => DiagnosticSink.Current?.Recorded is not null;

    /// <summary>The options of the program that a command belongs to; new ones for a command that stands alone.</summary>
    public static DiagnosticOptions Of(Symbol command)
    {
        if (command is ProgramCommand program)
        {
            return program.Diagnostics;
        }

        return command.Parents.FirstOrDefault() is { } parent ? Of(parent) : new DiagnosticOptions();
    }

    /// <summary>Runs a command with a sink of its own, and returns its exit code.</summary>
    /// <exception cref="CliException">A code is unknown, or the command has succeeded and is to fail on its warnings.</exception>
    public async Task<int> RunAsync(ParseResult parsed, TextWriter error, Func<Task<int>> command)
    {
        var sink = SinkOf(parsed, error);
        DiagnosticSink.Current = sink;
        int exitCode = await command();
        if (exitCode == ExitCode.Success && parsed.GetValue(_fail) && WarningPolicy.FailureOf(sink) is { } failure)
        {
            throw new CliException(failure, ExitCode.Warned);
        }

        return exitCode;
    }

    /// <summary>
    /// A package that states no version is known by the last words of each of its commands, in a spelling that the manual does not show,
    /// together with a variable that it or R sets.
    /// </summary>
    /// <exception cref="CliException">A package with another protocol version has started the command.</exception>
    public void RequireSamePackage(ParseResult parsed, string[] args)
    {
        if (parsed.Action is { ClearsParseErrors: true })
        {
            return;
        }

        string? stated = parsed.GetValue(_packageProtocol);
        string? variable = CommandContext.Current.Variable("DEMOFL_PYTHON") ?? CommandContext.Current.Variable("R_HOME");
        bool isPackage = stated is not null || (variable is not null && args is [.., "--json", "--diagnostics=json"]);
        if (isPackage && VersionHeader.Mismatch(stated, "the Python or R package", "the program") is { } mismatch)
        {
            throw new CliException(mismatch);
        }
    }

    private DiagnosticSink SinkOf(ParseResult parsed, TextWriter error)
    {
        // With --help, the options may lack their values.
        if (parsed.Action is { ClearsParseErrors: true })
        {
            return new DiagnosticSink(WriteText);
        }

        string[] ignored = WarningPolicy.IgnoredCodes(parsed.GetValue(_ignore) ?? []);
        if (parsed.GetValue(_format) == DiagnosticFormat.Json)
        {
            return new DiagnosticSink(_ => { }) { Ignored = ignored, Recorded = WriteJson };
        }

        return new DiagnosticSink(parsed.GetValue(_forward) ? WriteJson : WriteText) { Ignored = ignored };

        void WriteText(Diagnostic diagnostic) => Write(error, TextTable.Printable(diagnostic.ToString()));

        void WriteJson(Diagnostic diagnostic) => Write(error, new DiagnosticLine(diagnostic).ToJson());
    }

    private static void Write(TextWriter error, string line)
    {
        try
        {
            error.WriteLine(line);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            // Standard error is full or closed. Timers report too, and an exception there would end the process.
        }
    }
}
