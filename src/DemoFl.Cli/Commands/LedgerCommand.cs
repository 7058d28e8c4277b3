using System.CommandLine;
using System.Text;
using System.Text.Json.Nodes;
using DemoFl.Cli.Output;
using DemoFl.Hosting.Ledgers;
using DemoFl.Ledger;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl ledger</c>: verifies and visualises the blocks of a run with <c>layout: ledger</c>.</summary>
internal static class LedgerCommand
{
    private static readonly Argument<DirectoryInfo> Folder = new("DIR") { Description = "Run folder." };
    private static readonly Option<bool> Json = Facts.JsonOption();

    public static Command Create() =>
        new("ledger", "Verify and visualise the blockchain of a run with layout ledger.") { CreateVerify(), CreateShow() };

    private static Command CreateVerify()
    {
        var command = new Command(
            "verify",
            """
            Recompute every block from the run's files to verify the model, and report the first invalid block.

            Example:
              demofl ledger verify runs/job
            """
        )
        {
            Folder,
            Json,
        };
        command.SetAction(
            (parsed, cancellation) =>
            {
                var ledger = At(parsed);
                string? problem = null;
                LedgerState? last = null;
                var leftOut = new Dictionary<string, int>(StringComparer.Ordinal);
                try
                {
                    foreach (var state in ledger.States())
                    {
                        cancellation.ThrowIfCancellationRequested();
                        last = state;
                        foreach (string holder in state.LeftOut)
                        {
                            leftOut[holder] = leftOut.GetValueOrDefault(holder) + 1;
                        }
                    }
                }
                catch (InvalidDataException e)
                {
                    problem = e.Message;
                    Console.Error.WriteLine(TextTable.Printable(problem));
                }

                Write(parsed, last, leftOut, problem);
                return Task.FromResult(problem is null ? ExitCode.Success : ExitCode.Failed);
            }
        );
        return command;
    }

    private static Command CreateShow()
    {
        var target = new Option<string>("--out")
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
            Write an HTML report of a ledger: chain and forks, block writers, excluded parties and epsilon spent.

            Example:
              demofl ledger show runs/job --out ledger.html --data patients.csv
            """
        )
        {
            Folder,
            target,
            data,
            Json,
        };
        command.SetRefusingAction(
            (parsed, cancellation) =>
            {
                string path = parsed.GetRequiredValue(target);
                var heldOut = parsed.GetValue(data) is { } spec
                    ? EvaluationRows.Load(spec, task: null, split: null, all: false, parsed.InvocationConfiguration.Error)
                    : null;
                var history = LedgerHistory.Read(At(parsed), heldOut, cancellation);
                WholeFile.Write(path, stream => stream.Write(Encoding.UTF8.GetBytes(LedgerPage.Of(history))));
                var facts = new JsonObject
                {
                    ["file"] = path,
                    ["blocks"] = history.Blocks.Count,
                    ["forks"] = history.Forks.Count,
                };
                Facts.Write(parsed, Json, facts, output => output.WriteLine($"{path}: {history.Blocks.Count} blocks."));
            }
        );
        return command;
    }

    /// <exception cref="CliException">The folder contains no ledger.</exception>
    private static LedgerFolder At(ParseResult parsed) =>
        new LedgerFolder(Path.Combine(parsed.GetRequiredValue(Folder).ToString(), LedgerRun.FolderName)) is { Exists: true } ledger
            ? ledger
            : throw new CliException($"{parsed.GetValue(Folder)} holds no ledger. Name the folder of a run with layout ledger.");

    private static void Write(ParseResult parsed, LedgerState? last, Dictionary<string, int> leftOut, string? problem)
    {
        var names = leftOut
            .OrderByDescending(h => h.Value)
            .ThenBy(h => h.Key, StringComparer.Ordinal)
            .Select(h => (Name: h.Key, Blocks: h.Value))
            .ToArray();
        var facts = new JsonObject
        {
            ["whole"] = problem is null,
            ["blocks"] = last?.Height ?? 0,
            ["sha256"] = last?.Last.ToString(),
            ["epsilonSpent"] = last?.Spent,
            ["leftOut"] = new JsonObject(names.Select(h => KeyValuePair.Create(h.Name, (JsonNode?)h.Blocks))),
            ["problem"] = problem,
        };
        Facts.Write(parsed, Json, facts, output =>
        {
            if (problem is null)
            {
                output.WriteLine(
                    $"{last!.Height} blocks of {last.Terms.Holders.Length} parties, all verified. The last has the SHA-256 {last.Last}."
                );
                output.WriteLine(
                    TextTable.Printable(
                        $"Excluded most often: {(names.Length == 0 ? "nobody" : string.Join(", ", names.Take(5).Select(h => $"{h.Name} ({h.Blocks})")))}."
                    )
                );
            }
        });
    }
}
