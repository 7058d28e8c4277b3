using System.CommandLine;
using DemoFl.Privacy;

namespace DemoFl.Cli.Commands.Stats;

/// <summary>Options of a query over a shared schema.</summary>
/// <param name="task">The task's name.</param>
/// <param name="minRows">Help fragment for <c>--min-rows</c>: the quantity that it protects.</param>
internal sealed class TableQueryOptions(string task, string minRows)
{
    private readonly Option<FileInfo> _schema = new("--schema")
    {
        Description = "Schema file shared by all data owners (see `demofl data describe`).",
    };

    private readonly Option<int> _minRows = new("--min-rows")
    {
        Description = $"Minimum number of rows behind {minRows}. Data owners may require more.",
        DefaultValueFactory = _ => SmallestCount.Usual,
    };

    private readonly QueryOptions _query = new(task);

    /// <summary>Null for a task without filters.</summary>
    public CohortOptions? Cohort { get; init; }

    public void AddTo(Command command)
    {
        _schema.Required = Cohort is null;
        command.Options.Add(_schema);
        Cohort?.AddTo(command);
        command.Options.Add(_minRows);
        _query.AddTo(command);
    }

    /// <inheritdoc cref="QueryOptions.RunAsync"/>
    public Task<int> RunAsync(ParseResult parsed, params (string Key, object? Value)[] keys)
    {
        string? file = Cohort?.FileOf(parsed);
        string? path = parsed.GetValue(_schema)?.FullName;
        if ((file ?? path) is null)
        {
            throw new CliException("Option '--schema' is required. Give it, or a --cohort file that names the schema.");
        }

        int? rows = parsed.GetResult(_minRows) is { Implicit: false } ? OwnData.InRange(parsed, _minRows, 1, 1_000_000) : null;
        var cohortKeys = Cohort?.KeysOf(parsed, path) ?? [];
        return _query.RunFileAsync(parsed, file, [("schema", path), ("min-rows", rows), .. cohortKeys, .. keys]);
    }
}
