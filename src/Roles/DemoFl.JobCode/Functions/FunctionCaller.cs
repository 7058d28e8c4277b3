using DemoFl.Functions;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Rounds.Functions;

namespace DemoFl.JobCode;

/// <summary>
/// Runs one job's functions within their deadline: in a process that starts with the first call, or in this one if they are the host's
/// own. It takes one call at a time, and may be stopped from any thread.
/// </summary>
internal sealed class FunctionCaller : IAsyncDisposable
{
    /// <summary>A call that is interrupted this often most likely cannot finish in its runtime.</summary>
    private const int MaxAttempts = 5;

    /// <summary>A short call-deadline must still leave time to start the interpreter and load the code.</summary>
    private static readonly TimeSpan LeastTimeToLoad = TimeSpan.FromMinutes(2);

    private readonly FunctionsOffer _job;
    private readonly FunctionsProcess? _process;
    private readonly IdleWatch? _idle;
    private ISiteFunctions? _own;

    public FunctionCaller(FunctionsOffer job, IFunctionsConsent consent)
    {
        _job = job;
        if (job.Code is { } code)
        {
            _process = new FunctionsProcess(code, job.Settings)
            {
                Site = job.Site,
                Data = job.Data.Offered,
                Threads = job.Threads,
                Output = job.Rehearsal,
                Starting = consent.Permit.BeforeStart,
                Workspace = job.OpenWorkspace,
            };
            _idle = job.Settings.Scheduler is { } scheduler ? new IdleWatch(scheduler.Idle, Release, TimeProvider.System) : null;
        }
    }

    /// <summary>Whether the process runs in an allocation of Slurm or Kubernetes.</summary>
    public bool HasScheduler => _job is { Code: not null, Settings.Scheduler: not null };

    public bool IsRunning => _process is { IsRunning: true };

    public bool IsQueued => _process is { IsQueued: true };

    public SiteVersions Versions => _process?.Versions ?? InProcessFunctions.Versions;

    /// <inheritdoc cref="FunctionsProcess.Lines"/>
    public string[] Lines => _process?.Lines ?? [];

    private FunctionsRequest Request => _job.Request;

    /// <summary>No result has left an interrupted process, so the call is computed again under its first charge.</summary>
    public async Task<CallValue?> CallAsync(FunctionCall call, MapValue arguments, CancellationToken stop)
    {
        var labels = (call.Layout as SummedLayout)?.Labels;
        using var use = _idle?.Use();
        for (int attempt = 1; ; attempt++)
        {
            bool hasWholeAllocation = _process is { IsRunning: false };
            try
            {
                var functions = await StartAsync(call, stop);
                return await WithinAsync(
                    Request.CallDeadline,
                    limit => functions.CallAsync(call.Function, call.Layout.IsReleased, arguments, labels, limit),
                    stop
                );
            }
            catch (CallFaultException) when (hasWholeAllocation && _process!.IsOutOfTime)
            {
                string setting = _job.Settings.Setting("slurm.time", "slurm.time");
                throw new CallFaultException(CallFault.TimeLimit, $"the call has used up a whole allocation; raise {setting}");
            }
            catch (Exception e) when (attempt < MaxAttempts && IsInterruption(e))
            {
                stop.ThrowIfCancellationRequested();
            }
        }
    }

    /// <inheritdoc cref="FunctionsProcess.Stop"/>
    public void Stop() => _process?.Stop();

    public async ValueTask DisposeAsync()
    {
        _idle?.Dispose();
        if (_process is not null)
        {
            await _process.DisposeAsync();
        }
    }

    private bool Release()
    {
        Stop();
        return false;
    }

    private bool IsInterruption(Exception failure) => failure is CallFaultException or CodeException && _process is { IsInterrupted: true };

    private async Task<ISiteFunctions> StartAsync(FunctionCall call, CancellationToken abandon)
    {
        var table = _job.Data.Table?.Value;
        if (_process is null)
        {
            return _own ??= new InProcessFunctions(_job.Site, () => _job.OwnFunctions!(table));
        }

        _process.Table = table;
        _process.Expect(call);
        if (HasScheduler)
        {
            // No deadline times the wait in the queue.
            await _process.LaunchAsync(abandon);
        }

        return await WithinAsync(Request.CallDeadline + LeastTimeToLoad, LoadAsync, abandon);

        async Task<ISiteFunctions> LoadAsync(CancellationToken limit)
        {
            await _process.StartAsync(limit);

            // The owner has read the declarations in the code, and the analyst could have put others into the terms.
            bool isAsDeclared = ArgumentRules.Match(Request.Rules, _process.Functions, isInProject: _job.Offer.Project is not "");
            return isAsDeclared ? _process : throw new NoAnswerException(ArgumentRules.Mismatch);
        }
    }

    private static async Task<T> WithinAsync<T>(TimeSpan deadline, Func<CancellationToken, Task<T>> work, CancellationToken abandon)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(abandon);
        limit.CancelAfter(deadline);
        try
        {
            return await work(limit.Token);
        }
        catch (OperationCanceledException) when (!abandon.IsCancellationRequested)
        {
            throw new CallFaultException(CallFault.Timeout, $"the function was ended after {DurationText.Show(deadline)}");
        }
    }
}
