using DemoFl.Analytics.Projects;
using DemoFl.Jobs;
using DemoFl.Rounds.Functions;
using DemoFl.Tables;

namespace DemoFl.Hosting.Drivers;

/// <summary>A driver's calls of functions that keep columns. Each returns the schema by which later jobs use them.</summary>
internal sealed class KeptCalls
{
    /// <summary>The job's schema with the columns that its calls have kept so far; null before the first.</summary>
    private TableSchema? _schema;

    /// <exception cref="InvalidDataException">The call cannot keep columns.</exception>
    /// <exception cref="SampleFailedException">The function fails on the sample.</exception>
    public static async Task<ResultLayout> LayoutAsync(SampleFunctions sample, DriverRequest request, CancellationToken cancel)
    {
        if (sample.Schema is null || request.SiteArguments is not null || request.MaxRows is not null)
        {
            throw new InvalidDataException(
                $"{request.Function} keeps columns, so its job needs a schema, and it takes no by_site or max_rows."
            );
        }

        request = sample.Checked(request);
        var layout = request.Returns is { } example
            ? new KeptLayout(example)
            : (KeptLayout)await sample.LayoutAsync(request, isReleased: false, maxRows: 0, cancel);

        // The analyst hears of a name that is taken before anything is charged.
        KeptFields.AddTo(ProjectRows.SchemaOf(sample.Schema), layout, version: "");
        return layout;
    }

    /// <summary>The call's result for the analyst: the text of the schema, under the name <c>schema</c>.</summary>
    public MapValue SchemaAfter(SampleFunctions sample, KeptLayout layout, CallValue total)
    {
        _schema = KeptFields.AddTo(_schema ?? ProjectRows.SchemaOf(sample.Schema!), layout, KeptLayout.VersionIn(total));
        return new MapValue { ["schema"] = new TextValue(_schema.ToFileJson()) };
    }
}
