using System.Globalization;
using System.Threading.Channels;
using DemoFl.Hosting.Processes;
using DemoFl.Node;
using DemoFl.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Sdk;

/// <summary>
/// The boundary between a program and the hosts, for one call. The hosts run as in the command, with the invariant culture and no
/// synchronisation context. Their output and failures come back as progress, log entries and exceptions that name options. Thread-safe.
/// </summary>
internal sealed class LibraryCall
{
    private readonly Channel<FederationProgress> _events = Channel.CreateUnbounded<FederationProgress>();
    private readonly TaskCompletionSource<Exception> _failure = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public LibraryCall(OptionNames names, ILoggerFactory? loggers)
    {
        loggers ??= NullLoggerFactory.Instance;
        Names = names;
        Logger = loggers.CreateLogger(typeof(Federation));
        Loggers = new HostLoggers(loggers, this);
    }

    public OptionNames Names { get; }
    public ILogger Logger { get; }
    public HostLoggers Loggers { get; }

    /// <summary>The caller's culture, in which its trainers run.</summary>
    public CultureInfo Culture { get; } = CultureInfo.CurrentCulture;

    /// <summary>Whether the call lasts as long as its host.</summary>
    public bool IsService { get; init; }

    /// <summary>Cancelled by the caller, and at the first failure.</summary>
    public CancellationToken Token { get; private set; }

    /// <summary>The last exception of a trainer, even if the job went on.</summary>
    public Exception? TrainerFailure { get; set; }

    public IReadOnlyList<string> IgnoredCodes { get; init; } = [];

    public bool FailsOnWarning { get; init; }

    /// <summary>The call's sink, which is empty until its work begins.</summary>
    public DiagnosticSink Sink { get; private set; } = new(_ => { });

    /// <summary>The diagnostics so far, worded with the names of the C# options.</summary>
    public Diagnostic[] Diagnostics => [.. Sink.All.Select(Reworded)];

    /// <summary>Reports progress beside the work, so that a slow handler holds up no round. Its exception ends the call.</summary>
    public async Task<T> RunAsync<T>(Func<Task<T>> work, IProgress<FederationProgress>? progress, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        var working = Task.Run(() => WorkAsync(work, cancellation), CancellationToken.None);
        try
        {
            await foreach (var happened in _events.Reader.ReadAllAsync(CancellationToken.None).ConfigureAwait(false))
            {
                Logger.Log(happened.Level, new EventId(0, happened.Diagnostic?.Code), happened, null, (state, _) => state.Message);
                progress?.Report(happened);
            }
        }
        catch (Exception e)
        {
            Fail(e);
            await ((Task)working).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        return await working.ConfigureAwait(false);
    }

    /// <summary>Ends the call with this exception, unless another came first.</summary>
    public void Fail(Exception failure) => _failure.TrySetResult(failure);

    public void Report(FederationProgress happened) => _events.Writer.TryWrite(happened);

    private async Task<T> WorkAsync<T>(Func<Task<T>> work, CancellationToken cancellation)
    {
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        var messages = new LineWriter(line => Report(new(Names.In(line)) { Level = LogLevel.Warning }));
        CommandContext.Current = CommandContext.Current with { Error = messages };
        using var stop = new CancellationTokenSource();
        await using var cancelling = cancellation.Register(() => Fail(new OperationCanceledException(cancellation)));
        Token = stop.Token;
        using var reads = new TableReads(Token);
        try
        {
            Sink = new DiagnosticSink(diagnostic => Report(new(Reworded(diagnostic))))
            {
                Ignored = WarningPolicy.IgnoredCodes(IgnoredCodes),
            };
            DiagnosticSink.Current = Sink;
            var working = Task.Run(work, CancellationToken.None);
            if (await Task.WhenAny(_failure.Task, working) == working)
            {
                var result = await working;
                RequireNoWarnings(result);
                return result;
            }

            await stop.CancelAsync();
            await ((Task)working).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return await Task.FromException<T>(await _failure.Task);
        }
        catch (FederationException e)
        {
            e.Diagnostics = Diagnostics;
            throw;
        }
        catch (CliException e)
        {
            throw Failure(e.Message, e.ExitCode, e.InnerException);
        }
        catch (NodeRefusedException e)
        {
            throw Failure(e.Message, e.Passes ? ExitCode.NotNow : ExitCode.Refused, e.InnerException ?? TrainerFailure);
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            throw Failure(Refusals.Line(e), Refusals.CodeOf(e), e is Jobs.SettingsException ? null : e);
        }
        finally
        {
            _events.Writer.Complete();
        }
    }

    private void RequireNoWarnings(object? result)
    {
        if (FailsOnWarning && WarningPolicy.FailureOf(Sink) is { } failure)
        {
            throw new FederationException(Names.In(failure))
            {
                IsDueToWarnings = true,
                Result = result as FederationResult,
                SubmittedJob = result as int?,
            };
        }
    }

    private Diagnostic Reworded(Diagnostic diagnostic) => diagnostic with { Text = Names.In(diagnostic.Text) };

    private FederationException Failure(string message, int exitCode, Exception? cause) =>
        new(Names.In(message), cause) { IsTransient = exitCode is ExitCode.Unreachable or ExitCode.NotNow, Diagnostics = Diagnostics };
}
