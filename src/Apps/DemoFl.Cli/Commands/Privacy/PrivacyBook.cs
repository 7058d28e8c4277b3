using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Cli.Commands.Privacy;

/// <summary><c>demofl privacy book</c>: shows an owner the privacy budget that a dataset has spent, and the questions that it has answered.</summary>
internal sealed class PrivacyBook
{
    private readonly Argument<FileInfo> _table = new("TABLE") { Description = "The file or folder that a node trains on." };
    private readonly Option<double> _delta = new("--delta")
    {
        Description = "The delta at which epsilon is reported.",
        DefaultValueFactory = _ => PrivacyBudget.Usual.Delta,
    };
    private readonly Option<DirectoryInfo> _state = NodeOwner.StateOption();
    private readonly Option<bool> _json = Facts.JsonOption();

    public static Command Create() => new PrivacyBook().Build();

    private Command Build()
    {
        var command = new Command(
            "book",
            """
            Show the privacy budget (epsilon) that a dataset has spent over all jobs, from its disclosure log. The log is next
            to the data or, if that folder is read-only, in the node's state folder.
            Also lists the questions answered exactly, and flags pairs that differ by a few rows or one site. Then it lists the questions
            that were refused or changed a reading, and each validation's figures on your own rows.
            The JSON has every question with its schema.

            Example:
              demofl privacy book patients.csv
            """
        )
        {
            _table,
            _delta,
            _state,
            _json,
        };
        command.SetAction((parsed, _) => Task.FromResult(Run(parsed)));
        return command;
    }

    private int Run(ParseResult parsed)
    {
        string table = Path.TrimEndingDirectorySeparator(parsed.GetValue(_table)!.FullName);
        double delta = parsed.GetValue(_delta);
        if (!Path.Exists(table) && !File.Exists($"{table}.book"))
        {
            throw new CliException($"There is no {table}. Give the path of a node's dataset.");
        }

        if (delta is not (> 0 and < 1))
        {
            throw new CliException(string.Create(CultureInfo.InvariantCulture, $"--delta is {delta}; it must be above 0 and below 1."));
        }

        string book = Path.Exists(table) ? OwnerTableSource.BookOf(table, parts: 1, part: 0) : $"{table}.book";
        string state = parsed.GetValue(_state)!.FullName;
        string? log = new DisclosureLogPlace(book, state).Newest();
        string[] predecessors = Path.Exists(table) ? new DatasetLog(table, state, Datasets.ReaderOf(table)).Predecessors() : [];
        var (contents, inherited) = WithPredecessors(log, predecessors);
        log ??= inherited.FirstOrDefault();
        double epsilon = contents is null ? 0 : PrivacyLoss.Of(contents.Spent).EpsilonAt(delta);
        var questions = log is null ? [] : QuestionLog.Read(log);
        var asked = AskedQuestion.Read(log ?? book);
        var validations = OwnValidation.Read(log ?? book);
        var json = new JsonObject
        {
            ["epsilon"] = epsilon,
            ["delta"] = delta,
            ["questions"] = QuestionLines.ToJson(questions),
            ["asked"] = QuestionLines.ToJson(asked),
            ["validations"] = QuestionLines.ToJson(validations),
        };
        Facts.Write(parsed, _json, json, output =>
        {
            string summary;
            if (log is null)
            {
                summary = $"No privacy budget has been spent. There is no disclosure log next to the data or in {state} (see --state).";
            }
            else if (epsilon == 0)
            {
                summary = "No privacy budget has been spent.";
            }
            else
            {
                summary = string.Create(
                    CultureInfo.InvariantCulture,
                    $"Privacy budget spent per row: epsilon at most {NumberText.Trimmed(epsilon)}, at delta {delta}."
                );
            }

            output.WriteLine(summary);
            inherited.ForEach(earlier => output.WriteLine($"This includes {earlier}, which the table inherits when a node next uses it."));
            QuestionLines.Write(questions, asked, output);
            QuestionLines.Write(asked, output);
            QuestionLines.Write(validations, output);
        });
        return ExitCode.Success;
    }

    /// <summary>The log's contents once a node has added the earlier logs of the same data, and the paths of those.</summary>
    public static (DisclosureLogFile? Contents, List<string> Inherited) WithPredecessors(string? log, string[] predecessors)
    {
        var contents = log is null ? null : DisclosureLogFile.Read(log);
        List<string> inherited = [];
        foreach (string earlier in predecessors)
        {
            if (LogAccount.Merge(contents, DisclosureLogFile.Read(earlier)) is { } merged)
            {
                contents = merged;
                inherited.Add(earlier);
            }
        }

        return (contents, inherited);
    }
}
