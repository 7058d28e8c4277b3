using DemoFl.Functions;
using DemoFl.Hosting.Nodes;
using DemoFl.JobCode;
using DemoFl.Jobs;
using DemoFl.Storage;

namespace DemoFl.Hosting.Code;

/// <summary>A job's site functions on the analyst's own sample, from which her program learns their layouts. One call at a time.</summary>
internal sealed class SampleSite : ISiteFunctions, IAsyncDisposable
{
    private readonly FunctionsProcess _process;

    private SampleSite(FunctionsProcess process) => _process = process;

    /// <inheritdoc cref="FunctionsProcess.Functions"/>
    public IReadOnlyList<MarkedFunction> Functions => _process.Functions;

    /// <param name="code">Code with site functions.</param>
    /// <param name="settings">Completed as for a rehearsal.</param>
    /// <param name="request">The job, through whose schema the sample is read.</param>
    /// <param name="samplePath">A table, or without a schema any file or folder; null only to list the functions.</param>
    /// <param name="output">Receives each line of the code's output.</param>
    /// <param name="cancellation">Interrupts the start.</param>
    /// <exception cref="CodeException">The interpreter, a package or the sandbox is missing.</exception>
    /// <exception cref="CallFaultException">The code cannot be loaded.</exception>
    /// <exception cref="InvalidDataException">The sample does not fit the schema.</exception>
    public static async Task<SampleSite> StartAsync(
        CodeArchive code,
        CodeSettings settings,
        FunctionsRequest request,
        string? samplePath,
        Action<string> output,
        CancellationToken cancellation
    )
    {
        var table = samplePath is null || request.Schema is null ? null : TableHandover.ReadSample(request, samplePath);
        string? data = samplePath is null || table is not null ? null : DataSettings.RequireCodeData(Path.GetFullPath(samplePath));
        var process = new FunctionsProcess(code, await CodeRehearsal.CompleteAsync(settings, cancellation))
        {
            Table = table,
            Data = data,
            Output = output,
            IsSample = true,
        };
        try
        {
            await process.StartAsync(cancellation);
            return new SampleSite(process);
        }
        catch
        {
            await process.DisposeAsync();
            throw;
        }
    }

    public Task<CallValue?> CallAsync(
        string function,
        bool isReleased,
        MapValue arguments,
        MapValue? labels,
        CancellationToken cancellation
    ) => _process.CallAsync(function, isReleased, arguments, labels, cancellation);

    public ValueTask DisposeAsync() => _process.DisposeAsync();
}
