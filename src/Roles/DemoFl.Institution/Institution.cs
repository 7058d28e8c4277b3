using DemoFl.Protocol;
using DemoFl.Storage;
using Microsoft.Extensions.Logging;

namespace DemoFl.Institution;

/// <summary>
/// A running institution: it agrees with the others, its node takes part in every round, and when they elect it, it coordinates (DESIGN section 8). Dispose stops
/// it; the others go on as long as they are a majority.
/// </summary>
internal sealed class Institution : IAsyncDisposable
{
    private static readonly TimeSpan LastCommitPatience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan EndPatience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LookAround = TimeSpan.FromMilliseconds(20);

    private readonly CancellationTokenSource _stop = new();
    private readonly InstitutionParts _parts;

    private Institution(InstitutionParts parts)
    {
        _parts = parts;
        Completion = RunAsync();
    }

    /// <summary>Where the others connect, with the real port.</summary>
    public Uri Address => _parts.Listener.Address;

    /// <summary>Where the HTTP/1.1 pages are, or null.</summary>
    public Uri? Pages => _parts.Listener.Pages;

    /// <summary>The run's id, the same at every institution.</summary>
    public RunId Run => _parts.Run;

    /// <summary>How the run ended. Faults when something durable could not be made so.</summary>
    public Task<(bool Succeeded, string Reason)> Completion { get; }

    /// <summary>The newest model that was agreed on, or null before the first.</summary>
    public string? NewestCheckpoint => _parts.Models.NewestCheckpoint;

    /// <inheritdoc cref="RunCompletion.LastCommit"/>
    internal V1.RoundCommittedRecord? LastCommit => _parts.Completion.LastCommit;

    /// <summary>The best model by this institution's judgement, and its round, or null.</summary>
    public (string Path, Round Round)? Best => _parts.ModelEvaluation.Best;

    /// <summary>Listens, goes on from what the folder has, and looks for the others.</summary>
    /// <param name="settings">Who this institution is.</param>
    /// <param name="job">The same at every institution.</param>
    /// <param name="observer">Told what happens.</param>
    /// <param name="logging">Where log lines go.</param>
    /// <param name="clock">For deadlines; the machine's without.</param>
    /// <exception cref="ArgumentException">The settings, or the job, are not for institutions; one line each.</exception>
    /// <exception cref="IOException">The folder or the port is not usable; the message says which and what to do.</exception>
    /// <exception cref="InvalidDataException">The folder's run is damaged, or another.</exception>
    public static async Task<Institution> StartAsync(
        InstitutionSettings settings, Job job, IInstitutionObserver observer, Action<ILoggingBuilder> logging, TimeProvider? clock = null)
    {
        string[] errors =
        [
            .. settings.Errors(), .. job.Rules.Delivery.ToLeaders ? Array.Empty<string>() : ["Institutions without a server train with layout=rotating."],
        ];
        return errors.Length == 0
            ? new Institution(await InstitutionParts.OpenAsync(settings, job, observer, logging, clock ?? TimeProvider.System))
            : throw new ArgumentException(string.Join(Environment.NewLine, errors), nameof(settings)).DueToInput();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAny(Completion);
        await _parts.DisposeAsync();
        _stop.Dispose();
    }

    private async Task<(bool Succeeded, string Reason)> RunAsync()
    {
        var (loop, follower, elected, node) = (_parts.Loop, _parts.AgreementFollower, _parts.ElectedCoordinator, _parts.Node);
        var completion = _parts.Completion;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        var agreeing = loop.RunAsync(follower, ending.Token);
        var travelling = node.RunAsync(ending.Token);
        _parts.Others.Start();
        try
        {
            var first = await Task.WhenAny(agreeing, _parts.Fatal, completion.Outcome, travelling);
            await first;
            if (first == _parts.Fatal)
            {
                throw new IOException($"The run cannot continue: {(await _parts.Fatal).Message}", await _parts.Fatal);
            }

            // A coordinator's word that the run went well comes before the last round is agreed on here.
            var outcome = await (first == travelling ? ConfirmAsync(await travelling, ending.Token) : completion.Outcome);
            if (completion.Outcome.IsCompleted)
            {
                // The end needs a majority to commit, and the node has yet to record the last round.
                await Task.WhenAny(Task.WhenAll(completion.Logged, travelling), Task.Delay(EndPatience, _parts.Clock, ending.Token));
            }

            await _parts.Others.FinishAsync(_parts.Settings.Farewell, _parts.Settings.Stays, _stop.Token);
            return outcome;
        }
        finally
        {
            await ending.CancelAsync();
            
            // The first to end has decided how the run did.
            await Task.WhenAll(agreeing, travelling, elected.FinishAsync(), _parts.ModelEvaluation.FinishAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Waits for the commit behind an announced success. Without a majority, none comes for the evaluation.</summary>
    private async Task<(bool Succeeded, string Reason)> ConfirmAsync((bool Succeeded, string Reason) announced, CancellationToken ending)
    {
        var completion = _parts.Completion;
        if (!announced.Succeeded)
        {
            await AwaitRewindAsync(ending);
            return announced;
        }

        completion.Announced(announced.Reason);
        await Task.WhenAny(completion.Outcome, completion.Trained).WaitAsync(ending);
        await Task.WhenAny(completion.Outcome, Task.Delay(LastCommitPatience, _parts.Clock, ending));
        return completion.Outcome.IsCompleted ? await completion.Outcome : announced;
    }

    /// <summary>The news of a failed query can overtake the commit that discards its sums.</summary>
    private async Task AwaitRewindAsync(CancellationToken ending)
    {
        long began = _parts.Clock.GetTimestamp();
        while (!_parts.HasModel && NewestCheckpoint is not null && _parts.Clock.GetElapsedTime(began) < LastCommitPatience)
        {
            await Task.Delay(LookAround, _parts.Clock, ending);
        }
    }
}
