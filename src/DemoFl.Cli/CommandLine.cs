using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using DemoFl.Cli.Commands;
using DemoFl.Cli.Commands.Job;
using DemoFl.Cli.Commands.Market;
using DemoFl.Cli.Configuration;
using DemoFl.Cli.Help;
using DemoFl.Hosting.Processes;
using DemoFl.Node;
using DemoFl.Node.Connections;
using DemoFl.Tables;
using Grpc.Core;

namespace DemoFl.Cli;

/// <summary>The command line: its commands, and the one place where failures become a line on standard error and an exit code.</summary>
internal static class CommandLine
{
    /// <summary>The nodes of a small run parse at the same time, and their commands share option objects.</summary>
    private static readonly Lock Parsing = new();

    /// <summary>Made once, because a shared option keeps every command that it was added to.</summary>
    private static RootCommand FullRoot => field ??= RootOf(AllCommands());

    /// <summary>Signals are left to <see cref="Termination"/>.</summary>
    internal static InvocationConfiguration Configuration => new()
    {
        EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null,
    };

    public static async Task<int> InvokeAsync(string[] args)
    {
        try
        {
            var parsed = ConfigFile.Apply(args, Parse);
            if (parsed.Errors.Count > 0)
            {
                return Fail($"{string.Join(Environment.NewLine, parsed.Errors.Select(e => e.Message))}{Environment.NewLine}See {Path(parsed.CommandResult)} --help.", ExitCode.Usage);
            }

            return await DiagnosticOptions.RunAsync(parsed, StandardStreams.Error, () =>
            {
                DiagnosticSink.Report(HostWarnings.OfProxyLogin(args));
                return parsed.Action is AsynchronousCommandLineAction && StandardStreams.OwnsProcess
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

    public static ParseResult Parse(string[] args)
    {
        using var turn = Parsing.EnterScope();
        return RootFor(args).Parse([.. args.Select(ExpandHome)]);
    }

    private static RootCommand RootOf(params Command[] commands)
    {
        var root = new RootCommand("Federated learning and analytics with secure aggregation: the server sees sums, not individual updates.");
        foreach (var command in commands)
        {
            root.Add(command);
        }

        Array.ForEach(DiagnosticOptions.All, root.Add);
        CommandHelp.ApplyTo(root);
        return root;
    }

    /// <summary>Shells leave a tilde unexpanded in quotes and in <c>--out=~/file</c>; service managers never expand it.</summary>
    private static string ExpandHome(string arg) =>
        arg.Split('=', 2) is [['-', '-', ..] option, var value] ? $"{option}={HomePath.Expand(value)}" : HomePath.Expand(arg);

    private static string Path(CommandResult result) =>
        result.Parent is CommandResult parent ? $"{Path(parent)} {result.Command.Name}" : "demofl";

    /// <summary>Making a command loads much of what it works with. Those that run a federation make their own alone.</summary>
    private static RootCommand RootFor(string[] args) => args switch
    {
        ["server", ..] => RootOf(ServerCommand.Create()),
        ["run", ..] => RootOf(RunCommand.Create()),
        ["node", ..] => RootOf(NodeCommand.Create()),
        ["institution", ..] => RootOf(InstitutionCommand.Create()),
        _ => FullRoot,
    };

    private static Command[] AllCommands() =>
    [
        DemoCommand.Create(), RunCommand.Create(), ServerCommand.Create(), NodeCommand.Create(), ApproveCommand.Create(), InstitutionCommand.Create(),
        StatusCommand.Create(), ProfileCommand.Create(), ConfigCommand.Create(), KitCommand.Create(),
        HealthCommand.Create(), JobCommand.Create(), PlotCommand.Create(), PlanCommand.Create(), DataCommand.Create(), StatsCommand.Create(), PrivacyCommand.Create(), ModelCommand.Create(), BackupCommand.Create(), KeysCommand.Create(),
        RosterCommand.Create(),
        TokenCommand.Create(), AuditCommand.Create(), LedgerCommand.Create(), MarketCommand.Create(), DoctorCommand.Create(), AttackCommand.Create(),
    ];

    private static int Fail(string message, int exitCode)
    {
        Console.Error.WriteLine(message);
        return exitCode;
    }
}
