using DemoFl.JobCode;
using DemoFl.Sites;
using DemoFl.Storage;

namespace DemoFl.Hosting.Runs;

/// <summary>A job's code on its author's machine, where it needs no approval.</summary>
internal sealed class CodeRehearsal(CodeArchive code, CodeSite site) : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;

    /// <summary>Completes the settings with the local interpreters, and drops the default sandbox if this machine lacks it.</summary>
    public static async Task<CodeSettings> CompleteAsync(CodeSettings settings, CancellationToken cancellation)
    {
        if (settings is { NamesSandbox: false, Sandbox: not SandboxKind.None } && await Sandbox.ObstacleAsync(cancellation) is { } obstacle)
        {
            DiagnosticSink.Report(NodeCodes.CodeWithoutSandbox.Of($"The code runs without a sandbox here ({obstacle})."));
            settings = settings with { Sandbox = SandboxKind.None };
        }

        return settings with
        {
            Python = settings.Python ?? LocalTrainers.Interpreter(),
            Rscript = settings.Rscript ?? (OperatingSystem.IsWindows() ? "Rscript.exe" : "Rscript"),
        };
    }

    public static CliException ServiceAsTable() =>
        new CliException("A data service is no table, and only a job's code can query it. Set code in the job, and leave schema out.");

    /// <summary>The settings for a dataset of <see cref="DataSettings.OwnCodeSpec"/>, with its service if it is one.</summary>
    /// <exception cref="CliException">It is a service, and the job asks for a table.</exception>
    public static CodeSettings OnData(CodeSettings settings, string spec, Jobs.CodeTable? table = null)
    {
        if (DataSettings.ServicePathOf(spec) is not { } file)
        {
            return settings;
        }

        var service = table is null ? ServiceFile.Read(file) : throw ServiceAsTable();
        return settings with { Service = service, Hidden = [.. settings.Hidden, .. service.Files] };
    }

    /// <summary>Runs the code on sample data until it has saved its start model, in a scratch folder.</summary>
    /// <exception cref="CliException">It fails.</exception>
    public static async Task SaveStartAsync(
        CodeArchive code,
        CodeSettings settings,
        string sample,
        string start,
        Jobs.CodeTable? table,
        CancellationToken cancellation
    )
    {
        string spec = DataSettings.OwnCodeSpec(sample);
        string data = DataSettings.CodePathOf(spec)!;
        var site = new CodeSite(OnData(await CompleteAsync(settings, cancellation), spec, table), data, Path.GetDirectoryName(start)!)
        {
            StartFile = start,

            // A sample may have only rows that the filter would reject.
            Table = table is null ? null : reading => (table with { Where = null }).ReadOwn(data, reading),
            Rehearsal = line => LocalTrainers.Show(line, "code", CommandContext.Current.Error, found => DiagnosticSink.Report(found)),
        };
        var failure = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var rehearsal = new CodeRehearsal(code, site);
        rehearsal.Start(() => failure.TrySetResult(null), why => failure.TrySetResult(why));
        if (await failure.Task.WaitAsync(cancellation) is { } reason)
        {
            throw new CliException($"The code cannot write the start model: {reason}.");
        }
    }

    /// <summary>The last line of a failure, and the files whose absence may have caused it.</summary>
    public static string ReasonOf(CodeArchive code, string lastLine) =>
        code.LeftOut is null ? lastLine : $"{lastLine}. Left out of the code: {code.LeftOut}";

    /// <param name="ready">Called once the trainer listens.</param>
    /// <param name="failed">Called with the reason if it does not start, or ends by itself.</param>
    public void Start(Action ready, Action<string> failed) => _running = RunAsync(ready, failed);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        site.Dispose();
        _stop.Dispose();
    }

    private async Task RunAsync(Action ready, Action<string> failed)
    {
        try
        {
            await using var process = await site.StartAsync(code, () => { }, _stop.Token);
            if (await site.ListensAsync(process, _stop.Token))
            {
                ready();
                await process.Exit.WaitAsync(_stop.Token);
            }

            failed(ReasonOf(code, site.Redact(process.LastLine)));
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            failed(Refusals.Line(e));
        }
    }
}
