using DemoFl.JobCode;
using DemoFl.Rounds.Functions;

namespace DemoFl.Hosting.Drivers;

/// <summary>Runs one call's function again for the checks, however slow it is.</summary>
/// <param name="site">The sample.</param>
/// <param name="call">The call's own run.</param>
/// <param name="expected">The time that a trial is expected to take at most.</param>
/// <param name="cancellation">Cancels the call.</param>
internal sealed class Trials(ISampleSite site, SampleRun call, TimeSpan expected, CancellationToken cancellation)
{
    /// <summary>A count of random draws often comes out the same twice, but hardly so many times.</summary>
    private const int Repeats = 8;

    /// <summary>Ends a function that does not return on a trial's rows. It leaves room for a busy machine.</summary>
    private readonly TimeSpan _deadline = TimeSpan.FromMinutes(1) + (10 * expected);

    public string Function => call.Function;

    /// <summary>The call on the whole sample, in a newly loaded copy of the code.</summary>
    public SampleRun Fresh { get; } = call with { IsTrial = true };

    /// <summary>The outcome; null if the function fails, as it may on rows for which it was not written.</summary>
    /// <exception cref="TrialsEndedException">No further trial can be made.</exception>
    /// <exception cref="SampleFailedException">The function does not return.</exception>
    public async Task<Trial?> RunAsync(SampleRun run)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        deadline.CancelAfter(_deadline);
        try
        {
            var result = await site.RunAsync(run, deadline.Token);
            return new Trial(run, new ResultEntries(result.Value), result.Seeds, result.OwnSeeds);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new SampleFailedException(
                CallFault.Timeout,
                $"{Function} cannot be checked for mistakes, because it does not return on a part of the sample, which may be a single "
                    + "person. Make it return or raise an error on few rows. Nothing was sent or charged."
            );
        }
        catch (CallFaultException e) when (e.Fault == CallFault.Crashed)
        {
            throw new TrialsEndedException("its process ends when it runs again");
        }
        catch (CallFaultException e) when (e.Fault == CallFault.UnknownFunction)
        {
            throw new TrialsEndedException("the job's code cannot be loaded twice in one process");
        }
        catch (CallFaultException)
        {
            return null;
        }
    }

    /// <summary>Those of the suspected entries that every repeat of <see cref="Fresh"/> leaves as they are. Others are random.</summary>
    /// <param name="suspects">The names of entries.</param>
    /// <param name="first">The trial's result; null if it has failed, and then the repeats must fail too.</param>
    /// <inheritdoc cref="RunAsync" path="/exception"/>
    public async Task<string[]> SteadyAsync(string[] suspects, ResultEntries? first)
    {
        for (int number = 1; number <= Repeats && suspects is not []; number++)
        {
            var again = (await RunAsync(Fresh))?.Entries;
            if (first is not null && again is not null)
            {
                suspects = [.. suspects.Except(first.DifferingFrom(again, ResultEntry.Tight))];
            }
            else if (first != again)
            {
                return [];
            }
        }

        return suspects;
    }
}

/// <summary>A trial that has given a result.</summary>
/// <param name="Run">The trial.</param>
/// <param name="Entries">Its result.</param>
/// <param name="Seeds">See <see cref="SampleResult.Seeds"/>.</param>
/// <param name="OwnSeeds">See <see cref="SampleResult.OwnSeeds"/>.</param>
internal sealed record Trial(SampleRun Run, ResultEntries Entries, string[] Seeds, string[] OwnSeeds);

/// <summary>A function's checks cannot be completed. The message completes "because ...".</summary>
internal sealed class TrialsEndedException(string reason) : Exception(reason);
