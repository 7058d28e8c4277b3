using System.CommandLine;

namespace DemoFl.Cli.Commands;

/// <summary>Command actions whose expected failures become a message and an exit code.</summary>
internal static class RefusingAction
{
    /// <summary>Sets what the command does; every expected failure leaves it as a <see cref="CliException"/>.</summary>
    public static void SetRefusingAction(this Command command, Func<ParseResult, CancellationToken, Task> action) =>
        command.SetAction(
            async (parsed, ct) =>
            {
                try
                {
                    await action(parsed, ct);
                }
                catch (Exception e) when (Refusals.IsExpected(e))
                {
                    throw new CliException(Refusals.Line(e), Refusals.CodeOf(e), e);
                }
            }
        );

    /// <inheritdoc cref="SetRefusingAction(Command, Func{ParseResult, CancellationToken, Task})"/>
    public static void SetRefusingAction(this Command command, Action<ParseResult, CancellationToken> action) =>
        command.SetRefusingAction(
            (parsed, ct) =>
            {
                action(parsed, ct);
                return Task.CompletedTask;
            }
        );
}
