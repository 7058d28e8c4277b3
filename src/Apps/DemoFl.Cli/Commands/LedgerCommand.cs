using System.CommandLine;
using System.Text;
using System.Text.Json.Nodes;
using DemoFl.Cli.Configuration;
using DemoFl.Cli.Output;
using DemoFl.Hosting.Ledgers;
using DemoFl.Learning;
using DemoFl.Ledger;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl ledger</c>: verifies and visualises the blocks of a run with <c>layout: ledger</c>.</summary>
internal sealed class LedgerCommand
{
    private readonly Argument<DirectoryInfo> _folder = new("DIR") { Description = "Run folder." };
    private readonly Option<bool> _json = Facts.JsonOption();

    public static Command Create() => new LedgerCommand().Build();

    private Command Build() =>
        new("ledger", "Verify and visualise the blockchain of a run with layout ledger.") { CreateVerify(), CreateShow() };

    private Command CreateVerify()
    {
        var expect = new Option<string?>("--expect")
        {
            Description = "SHA-256 of another party's last block, which this chain must contain.",
            HelpName = "HASH",
        };
        var command = new Command(
            "verify",
            """
            Recompute every block, check the model file and the chain's end, and tally what each party earned and owes.

            Example:
              demofl ledger verify runs/job
            """
        )
        {
            _folder,
            expect,
            _json,
        };
        command.SetAction(
            (parsed, cancellation) =>
            {
                string? hash = parsed.GetValue(expect);
                if (hash is not null && (hash.Length != 64 || !hash.All(char.IsAsciiHexDigit)))
                {
                    throw new CliException("--expect is not a SHA-256 hash. Give all 64 hexadecimal digits.");
                }

                var audit = At(parsed);
                string? problem = audit.Verify(hash, _ => cancellation.ThrowIfCancellationRequested());
                if (problem is not null)
                {
                    CommandContext.Current.Error.WriteLine(TextTable.Printable(problem));
                }

                Facts.Write(parsed, _json, LedgerSummary.ToJson(audit, problem), output =>
                {
                    if (problem is null)
                    {
                        LedgerSummary.Write(audit, output);
                    }
                });
                return Task.FromResult(problem is null ? ExitCode.Success : ExitCode.Failed);
            }
        );
        return command;
    }

    private Command CreateShow()
    {
        var target = new PathOption<string>("--out")
        {
            Description = "HTML file to write; replaced if it exists.",
            HelpName = "FILE",
            Required = true,
        };
        var data = new Option<string?>("--data")
        {
            Description = "Evaluate each block's model on every row of a table's path, or on another dataset's test split.",
        };
        var command = new Command(
            "show",
            """
            Write an HTML report of a ledger: its chain, rejected blocks, excluded gradients, tally and epsilon spent.

            Example:
              demofl ledger show runs/job --out ledger.html --data patients.csv
            """
        )
        {
            _folder,
            target,
            data,
            _json,
        };
        command.SetRefusingAction(
            (parsed, cancellation) =>
            {
                string path = parsed.GetRequiredValue(target);
                var audit = At(parsed);
                var history = LedgerHistory.Read(audit, examples: null, cancellation);
                if (history.Problem is null && parsed.GetValue(data) is { } spec)
                {
                    // The examples are prepared by the model file, so that is verified first.
                    history = LedgerHistory.Read(audit, Load(spec, audit), cancellation);
                }

                string page = new LedgerPage(history, TimeProvider.System.GetUtcNow()).Render();
                WholeFile.Write(path, stream => stream.Write(Encoding.UTF8.GetBytes(page)));
                if (history.Problem is { } problem)
                {
                    throw new InvalidDataException(problem);
                }

                var facts = new JsonObject
                {
                    ["file"] = path,
                    ["blocks"] = history.Blocks.Count,
                    ["forks"] = history.Forks.Count,
                    ["refusedBlocks"] = history.Rejected.Count,
                };
                Facts.Write(parsed, _json, facts, output => output.WriteLine($"{path}: {history.Blocks.Count} blocks."));
            }
        );
        return command;
    }

    /// <exception cref="CliException">The folder contains no ledger.</exception>
    private LedgerAudit At(ParseResult parsed) =>
        new LedgerAudit(parsed.GetRequiredValue(_folder).ToString()) is var audit && new LedgerFolder(audit.BlocksFolder).HasFiles
            ? audit
            : throw new CliException($"{parsed.GetValue(_folder)} holds no ledger. Name the folder of a run with layout ledger.");

    /// <summary>Loads examples with the preprocessing that the ledger was trained with.</summary>
    private static Dataset Load(string spec, LedgerAudit audit)
    {
        var terms = audit.Last!.Terms;
        bool isTable = Datasets.IsTable(spec);
        if (isTable && audit.Model is null)
        {
            throw new CliException("--data needs the columns and scales in the run's model file. Finish the run, or leave --data out.");
        }

        List<Diagnostic> warnings = [];
        var rows = EvaluationRows.Load(spec, isTable ? audit.Model!.Task : null, split: null, all: false, warnings);
        DiagnosticSink.Report(warnings);
        return rows.Count > 0 && rows.Input.Length == terms.Columns && rows.Classes <= terms.Classes
            ? audit.Model?.Prepare(rows) ?? rows
            : throw new CliException(
                $"--data has no examples with the ledger's {terms.Columns} features and {terms.Classes} classes. Give data like the run's."
            );
    }
}
