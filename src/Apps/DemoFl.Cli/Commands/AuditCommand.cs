using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json.Nodes;
using DemoFl.Protocol;
using DemoFl.Relay.Audit;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl audit</c>: what a server wrote down about those it let in and those it did not.</summary>
internal sealed class AuditCommand
{
    private readonly Argument<DirectoryInfo> _folder = new("DIR") { Description = "Run folder." };
    private readonly Option<bool> _json = Facts.JsonOption();
    private readonly Option<Hash256?> _holds = new("--holds")
    {
        Description = "Require a line with this SHA-256, as printed by an earlier verification.", HelpName = "HASH", CustomParser = HashOf,
    };

    public static Command Create() => new AuditCommand().Build();

    private Command Build() => new("audit", "Verify a run's audit log (audit.jsonl in the run folder).") { CreateVerify() };

    private Command CreateVerify()
    {
        var command = new Command("verify", """
            Verify the hash chain of a run's audit log, and report the first line that was changed, removed or inserted.
            The chain cannot reveal truncation: store the last line's hash elsewhere and check it with --holds.

            Examples:
              demofl audit verify runs/server
              demofl audit verify runs/server --holds 5f2c...
            """) { _folder, _holds, _json };
        command.SetAction(parsed =>
        {
            string folder = parsed.GetValue(_folder)!.ToString();
            var verdict = AuditTrail.Verify(folder, parsed.GetValue(_holds));
            string? complaint = verdict.Problem is { } problem ? $"Verification failed: {problem}."
                : verdict.Holds ? null
                : $"No line in {folder} has the SHA-256 {parsed.GetValue(_holds)}: the log was truncated, or that line is older than line {verdict.First}.";
            if (complaint is not null)
            {
                CommandContext.Current.Error.WriteLine(TextTable.Printable(complaint));
            }

            Write(parsed, folder, verdict);
            return complaint is null ? ExitCode.Success : ExitCode.Failed;
        });
        return command;
    }

    private void Write(ParseResult parsed, string folder, AuditVerdict verdict)
    {
        var facts = new JsonObject
        {
            ["folder"] = folder, ["whole"] = verdict.Problem is null, ["holds"] = verdict.Holds, ["lines"] = verdict.Lines, ["first"] = verdict.First,
            ["last"] = verdict.Last.Number, ["sha256"] = verdict.Last.Hash.ToString(), ["loose"] = verdict.Loose, ["problem"] = verdict.Problem,
        };
        Facts.Write(parsed, _json, facts, output =>
        {
            if (verdict.Problem is null && verdict.Holds)
            {
                output.WriteLine(TextTable.Printable($"{folder}: {verdict.Lines} lines verified{(verdict.Loose == 0 ? "" : $", and {verdict.Loose} outside the hash chain")}."));
                output.WriteLine($"Line {verdict.Last.Number}, the last, has the SHA-256 {verdict.Last.Hash}. Store it elsewhere to detect later truncation.");
            }
        });
    }

    private static Hash256? HashOf(ArgumentResult result)
    {
        string text = result.Tokens[0].Value;
        if (text.Length == 2 * Hash256.Size && text.All(char.IsAsciiHexDigit))
        {
            return new Hash256(Convert.FromHexString(text));
        }

        result.AddError($"--holds {text} is not a SHA-256 of 64 hex digits.");
        return null;
    }
}
