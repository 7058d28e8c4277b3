using System.CommandLine;
using DemoFl.Privacy;

namespace DemoFl.Cli.Commands.Stats;

/// <summary>Options of a query over a shared schema.</summary>
/// <param name="task">The task's name.</param>
/// <param name="schema">Help fragment for <c>--schema</c>: the query's extra requirement.</param>
/// <param name="minRows">Help fragment for <c>--min-rows</c>: the quantity that it protects.</param>
internal sealed class TableQueryOptions(string task, string schema, string minRows)
{
    private readonly Option<FileInfo> _schema = new("--schema")
    {
        Description = $"Schema file shared by all data owners{schema} (see `demofl data describe`).",
        Required = true,
    };

    private readonly Option<int> _minRows = new("--min-rows")
    {
        Description = $"Minimum number of rows behind {minRows}. Data owners may require more.",
        DefaultValueFactory = _ => SmallestCount.Usual,
    };

    private readonly QueryOptions _query = new(task);

    public void AddTo(Command command)
    {
        command.Options.Add(_schema);
        command.Options.Add(_minRows);
        _query.AddTo(command);
    }

    /// <inheritdoc cref="QueryOptions.RunAsync"/>
    public Task<int> RunAsync(ParseResult parsed, params (string Key, object? Value)[] keys) =>
        _query.RunAsync(
            parsed,
            [("schema", parsed.GetValue(_schema)!.FullName), ("min-rows", OwnData.InRange(parsed, _minRows, 1, 1_000_000)), .. keys]
        );
}
