using System.CommandLine;
using DemoFl.Cli.Configuration;
using DemoFl.Jobs;

namespace DemoFl.Cli.Commands.Stats;

/// <summary>Options that select a question's rows and derive columns.</summary>
internal sealed class CohortOptions
{
    private readonly Option<string?> _file = new PathOption<string?>("--cohort")
    {
        HelpName = "FILE",
        Description = "Job file with the keys that a study's questions share, such as schema, where, derive, complete and level.",
    };
    private readonly Option<string?> _where = new("--where")
    {
        HelpName = "CONDITION",
        Description = "Use only these rows of the cohort, e.g. 'age >= 55 and sex == \"f\"'.",
    };
    private readonly Option<string[]> _derive = new("--derive")
    {
        HelpName = "NAME=EXPRESSION",
        Description = "Add a column, e.g. 'bmi = weight / height^2' (repeatable).",
    };
    private readonly Option<string?> _complete = new("--complete")
    {
        HelpName = "COLUMNS",
        Description = "Use only rows that have all of these columns, e.g. age,sex.",
    };

    public void AddTo(Command command) => Array.ForEach<Option>([_file, _where, _derive, _complete], command.Options.Add);

    public string? FileOf(ParseResult parsed) => parsed.GetValue(_file);

    public IEnumerable<(string Key, object? Value)> KeysOf(ParseResult parsed, string? schema)
    {
        var file = FileOf(parsed) is { } path ? new CohortFile(path, schema) : null;
        (string Key, string? Value)[] given =
        [
            (CohortKeys.Where, parsed.GetValue(_where)),
            (CohortKeys.Derive, string.Join(';', parsed.GetValue(_derive) ?? [])),
            (CohortKeys.Complete, parsed.GetValue(_complete)),
        ];
        return given.Select(option => (option.Key, Extended(option.Key, option.Value)));

        object? Extended(string key, string? value) => file?.Extend(key, value) ?? value;
    }
}
