using DemoFl.Functions;
using DemoFl.Hosting.Runs;
using DemoFl.JobCode;
using DemoFl.Rounds.Functions;
using DemoFl.Sites;
using DemoFl.Storage;

namespace DemoFl.Hosting.Drivers;

/// <summary>A job's site functions on the analyst's own sample, from which her program learns their layouts. One call at a time.</summary>
internal sealed class SampleSite : ISampleSite, IAsyncDisposable
{
    private readonly FunctionsProcess _process;
    private readonly string _workspace;

    private SampleSite(FunctionsProcess process, string workspace)
    {
        _process = process;
        _workspace = workspace;
    }

    public SiteVersions Versions => _process.Versions;

    public bool HasFiles => Directory.EnumerateFileSystemEntries(_workspace).Any();

    /// <inheritdoc cref="FunctionsProcess.Functions"/>
    public IReadOnlyList<MarkedFunction> Functions => _process.Functions;

    /// <param name="code">Code with site functions.</param>
    /// <param name="settings">Completed as for a rehearsal.</param>
    /// <param name="table">The sample of a job with a schema, or null.</param>
    /// <param name="path">The file, folder or service that is the sample of a job without one, or null.</param>
    /// <param name="output">Receives each line of the code's output.</param>
    /// <param name="cancellation">Interrupts the start.</param>
    /// <exception cref="CodeException">The interpreter, a package or the sandbox is missing.</exception>
    /// <exception cref="CallFaultException">The code cannot be loaded.</exception>
    public static async Task<SampleSite> StartAsync(
        CodeArchive code,
        CodeSettings settings,
        TableValue? table,
        string? path,
        Action<string> output,
        CancellationToken cancellation
    )
    {
        string spec = path is null ? "" : DataSettings.OwnCodeSpec(path);
        settings = CodeRehearsal.OnData(await CodeRehearsal.CompleteAsync(settings, cancellation), spec);
        string workspace = Directory.CreateTempSubdirectory("demofl.").FullName;
        var process = new FunctionsProcess(code, settings)
        {
            Table = table,
            Data = settings.Service is null ? DataSettings.CodePathOf(spec) : null,
            Output = output,
            IsSample = true,
            Workspace = () => workspace,
        };
        var site = new SampleSite(process, workspace);
        try
        {
            await process.StartAsync(cancellation);
            return site;
        }
        catch
        {
            await site.DisposeAsync();
            throw;
        }
    }

    public Task<SampleResult> RunAsync(SampleRun run, CancellationToken cancellation) => _process.RunAsync(run, cancellation);

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        CodeFolders.Remove(_workspace);
    }
}
