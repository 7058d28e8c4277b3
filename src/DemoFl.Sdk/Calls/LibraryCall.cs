using System.Globalization;
using System.Text.RegularExpressions;
using System.Threading.Channels;
using DemoFl.Node;
using DemoFl.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Sdk;

/// <summary>
/// The boundary between a program and the hosts, for one call. The hosts run as in the command, with the invariant culture and no
/// synchronisation context. Their output and failures come back as progress, log entries and exceptions that name options. Thread-safe.
/// </summary>
internal sealed partial class LibraryCall
{
    private readonly Channel<FederationProgress> _events = Channel.CreateUnbounded<FederationProgress>();
    private readonly TaskCompletionSource<Exception> _failure = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly HashSet<string> _announced = new(StringComparer.OrdinalIgnoreCase);
    private readonly List<string> _warnings = [];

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

    /// <summary>Whether the call lasts as long as its host. It then logs every warning, and collects none.</summary>
    public bool IsService { get; init; }

    /// <summary>Cancelled by the caller, and at the first failure.</summary>
    public CancellationToken Token { get; private set; }

    /// <summary>The last exception of a trainer, even if the job went on.</summary>
    public Exception? TrainerFailure { get; set; }

    public string[] Warnings
    {
        get
        {
            lock (_warnings)
            {
                return [.. _warnings];
            }
        }
    }

    /// <summary>Reports progress beside the work, so that a slow handler holds up no round. Its exception ends the call.</summary>
    public async Task<T> RunAsync<T>(Func<Task<T>> work, IProgress<FederationProgress>? progress, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        var working = Task.Run(() => WorkAsync(work, cancellation), CancellationToken.None);
        try
        {
            await foreach (var happened in _events.Reader.ReadAllAsync(CancellationToken.None).ConfigureAwait(false))
            {
                Logger.Log(happened.IsWarning ? LogLevel.Warning : LogLevel.Information, default, happened, null, (state, _) =>
                    state.Message
                );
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

    /// <summary>Reports a warning once, and returns its wording.</summary>
    public string Announce(string text)
    {
        text = Names.In(Label().Replace(text, ""));
        lock (_warnings)
        {
            if (IsService || _announced.Add(text.TrimEnd('.')))
            {
                Report(new(text) { IsWarning = true });
            }
        }

        return text;
    }

    /// <summary>Reports a warning once, and keeps it for the result.</summary>
    public void Warn(string text)
    {
        text = Announce(text);
        lock (_warnings)
        {
            if (!IsService && !_warnings.Contains(text))
            {
                _warnings.Add(text);
            }
        }
    }

    /// <summary>Takes a server's warnings as they stand at the job's end. It may have withdrawn some that it announced.</summary>
    public void Settle(IEnumerable<string> stored) => stored.ToList().ForEach(Warn);

    private async Task<T> WorkAsync<T>(Func<Task<T>> work, CancellationToken cancellation)
    {
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        ErrorOutput.Current = new LineWriter(Warn);
        Hosting.Processes.ManagedHeap.LeaveAlone();
        using var stop = new CancellationTokenSource();
        await using var cancelling = cancellation.Register(() => Fail(new OperationCanceledException(cancellation)));
        Token = stop.Token;
        using var reads = new TableReads(Token);
        try
        {
            var working = Task.Run(work, CancellationToken.None);
            if (await Task.WhenAny(_failure.Task, working) == working)
            {
                return await working;
            }

            await stop.CancelAsync();
            await ((Task)working).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return await Task.FromException<T>(await _failure.Task);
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

    private FederationException Failure(string message, int exitCode, Exception? cause) =>
        new(Names.In(message), cause) { IsTransient = exitCode is ExitCode.Unreachable or ExitCode.NotNow };

    [GeneratedRegex("^W(arning|ARNING): ")]
    private static partial Regex Label();
}
