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

    private readonly Option<string?> _project = new("--project")
    {
        HelpName = "NAME",
        Description = "Ask within this project of the service, which supplies the schema and the sites.",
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
        command.Options.Add(_schema);
        command.Options.Add(_project);
        Cohort?.AddTo(command);
        command.Options.Add(_minRows);
        _query.AddTo(command);
    }

    /// <inheritdoc cref="QueryOptions.RunAsync"/>
    public Task<int> RunAsync(ParseResult parsed, params (string Key, object? Value)[] keys)
    {
        string? file = Cohort?.FileOf(parsed);
        string? path = parsed.GetValue(_schema)?.FullName;
        string? project = parsed.GetValue(_project);
        if ((file ?? path ?? project) is null)
        {
            string others = Cohort is null ? "a --project" : "a --project, or a --cohort file that names the schema";
            throw new CliException($"Option '--schema' is required. Give it, or {others}.");
        }

        int? rows = parsed.GetResult(_minRows) is { Implicit: false } ? OwnData.InRange(parsed, _minRows, 1, 1_000_000) : null;
        var cohortKeys = Cohort?.KeysOf(parsed, path) ?? [];
        return _query.RunFileAsync(parsed, file, [("schema", path), ("project", project), ("min-rows", rows), .. cohortKeys, .. keys]);
    }
}
