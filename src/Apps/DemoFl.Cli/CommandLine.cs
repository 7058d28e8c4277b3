using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using DemoFl.Cli.Commands;
using DemoFl.Cli.Commands.Drive;
using DemoFl.Cli.Commands.Job;
using DemoFl.Cli.Commands.Market;
using DemoFl.Cli.Commands.Projects;
using DemoFl.Hosting.Processes;
using DemoFl.Node;
using DemoFl.Node.Connections;
using Grpc.Core;

namespace DemoFl.Cli;

/// <summary>The command line: its commands, and the one place where failures become a line on standard error and an exit code.</summary>
internal static class CommandLine
{
    /// <summary>The commands by their names. Making one loads much of what it works with, so an invocation makes only its own.</summary>
    private static readonly (string Name, Func<Command> Create)[] Commands =
    [
        ("demo", DemoCommand.Create),
        ("run", RunCommand.Create),
        ("simulate", RunCommand.CreateSimulate),
        ("server", ServerCommand.Create),
        ("node", NodeCommand.Create),
        ("approve", ApproveCommand.Create),
        ("institution", InstitutionCommand.Create),
        ("status", StatusCommand.Create),
        ("profile", ProfileCommand.Create),
        ("config", ConfigCommand.Create),
        ("kit", KitCommand.Create),
        ("health", HealthCommand.Create),
        ("job", JobCommand.Create),
        ("project", ProjectCommand.Create),
        ("drive", DriveCommand.Create),
        ("plot", PlotCommand.Create),
        ("plan", PlanCommand.Create),
        ("data", DataCommand.Create),
        ("stats", StatsCommand.Create),
        ("privacy", PrivacyCommand.Create),
        ("model", ModelCommand.Create),
        ("backup", BackupCommand.Create),
        ("keys", KeysCommand.Create),
        ("roster", RosterCommand.Create),
        ("token", TokenCommand.Create),
        ("audit", AuditCommand.Create),
        ("ledger", LedgerCommand.Create),
        ("market", MarketCommand.Create),
        ("doctor", DoctorCommand.Create),
        ("attack", AttackCommand.Create),
    ];

    /// <summary>Signals are left to <see cref="Termination"/>.</summary>
    internal static InvocationConfiguration Configuration => new()
    {
        EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null,
        Output = CommandContext.Current.Output, Error = CommandContext.Current.Error,
    };

    /// <summary>Runs a command in the caller's <see cref="CommandContext"/>. Any number may run at once.</summary>
    public static async Task<int> InvokeAsync(string[] args)
    {
        using var reads = new TableReads(CommandContext.Current.Interrupt);
        try
        {
            var root = RootFor(args);
            var parsed = root.Read(JobCall.WithFilesJoined(args));
            if (parsed.Errors.Count > 0)
            {
                return Fail($"{string.Join(Environment.NewLine, parsed.Errors.Select(e => e.Message))}{Environment.NewLine}See {Path(parsed.CommandResult)} --help.", ExitCode.Usage);
            }

            root.Diagnostics.RequireSamePackage(parsed, args);
            return await root.Diagnostics.RunAsync(parsed, CommandContext.Current.Error, () =>
            {
                DiagnosticSink.Report(HostWarnings.OfProxyLogin(args));
                return parsed.Action is AsynchronousCommandLineAction
                    ? Termination.RunAsync(cancellation => parsed.InvokeAsync(Configuration, cancellation))
                    : parsed.InvokeAsync(Configuration);
            });
        }
        catch (CliException e)
        {
            return Fail(e.Message, e.ExitCode);
        }
        catch (NodeRefusedException e)
        {
            return Fail(e.Message, e.Passes ? ExitCode.NotNow : ExitCode.Refused);
        }
        catch (RpcException e)
        {
            return Fail($"The server does not answer: {CallFailure.Reason(e)}.", ExitCode.Unreachable);
        }
        catch (OperationCanceledException)
        {
            return Fail("Interrupted.", ExitCode.Interrupted);
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            return Fail(Refusals.Line(e), Refusals.CodeOf(e));
        }
        catch (OutOfMemoryException)
        {
            return Fail("There is not enough memory. Use a smaller model or set, or fewer parties in a process; `demofl run --dry-run` says what a run needs.", ExitCode.Failed);
        }
    }

    public static ParseResult Parse(string[] args) => RootFor(args).ParseFlags(args);

    /// <summary>The command that the first word names, or else all.</summary>
    public static ProgramCommand RootFor(string[] args)
    {
        var named = Array.FindAll(Commands, command => command.Name == args.FirstOrDefault());
        return new ProgramCommand(Array.ConvertAll(named.Length > 0 ? named : Commands, command => command.Create()));
    }

    private static string Path(CommandResult result) =>
        result.Parent is CommandResult parent ? $"{Path(parent)} {result.Command.Name}" : "demofl";

    private static int Fail(string message, int exitCode)
    {
        CommandContext.Current.Error.WriteLine(Excerpt.OfMessage(message));
        return exitCode;
    }
}
