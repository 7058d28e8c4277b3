using DemoFl.Functions;
using DemoFl.JobCode;

namespace DemoFl.Hosting.Drivers;

/// <summary>Runs one call's function again for the checks, for as long as the time lasts that they may add to the call.</summary>
/// <param name="site">The sample.</param>
/// <param name="call">The call's own run.</param>
/// <param name="expected">The time that the first trial is expected to take.</param>
/// <param name="cancellation">Cancels the call.</param>
internal sealed class Trials(ISampleSite site, SampleRun call, TimeSpan expected, CancellationToken cancellation)
{
    /// <summary>A count of random draws often comes out the same twice, but hardly so many times.</summary>
    private const int Repeats = 6;

    /// <summary>It leaves a part of one second for the exchanges with the process.</summary>
    private static readonly TimeSpan Budget = TimeSpan.FromSeconds(0.8);

    /// <summary>Ends a function that does not return on a trial's rows.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(15);

    private TimeSpan _spent;

    public string Function => call.Function;

    /// <summary>The call on the whole sample, in a newly loaded copy of the code.</summary>
    public SampleRun Fresh { get; } = call with { IsTrial = true };

    /// <summary>The time of the last trial, which the next is expected to take too.</summary>
    public TimeSpan Expected { get; private set; } = expected;

    /// <summary>The time of the quickest trial; null before the first.</summary>
    public TimeSpan? Quickest { get; private set; }

    private bool HasTime => _spent + Expected <= Budget;

    /// <summary>The outcome; null if the function fails, as it may on rows for which it was not written.</summary>
    /// <exception cref="TrialsEndedException">No further trial can be made.</exception>
    public async Task<Trial?> RunAsync(SampleRun run)
    {
        if (!HasTime)
        {
            throw new TrialsEndedException(TrialsEndedException.TooSlow);
        }

        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        deadline.CancelAfter(Deadline);
        try
        {
            var result = await site.RunAsync(run, deadline.Token);
            Expected = result.Effort ?? Expected;
            Quickest = Quickest < Expected ? Quickest : Expected;
            return new Trial(run, new ResultEntries(result.Value), result.Seeds, result.OwnSeeds);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            Expected = Deadline;
            throw new TrialsEndedException("it does not return on some of the sample's rows");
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
        finally
        {
            _spent += Expected;
        }
    }

    /// <summary>Those of the suspected entries that every repeat of a trial leaves as they are. The others have random draws.</summary>
    /// <param name="suspects">The names of entries.</param>
    /// <param name="first">The trial's result; null if it has failed, and then the repeats must fail too.</param>
    /// <param name="repeat">Makes a repeat from its number, which begins at 1.</param>
    /// <inheritdoc cref="RunAsync" path="/exception"/>
    public async Task<string[]> SteadyAsync(string[] suspects, ResultEntries? first, Func<int, SampleRun> repeat)
    {
        for (int number = 1; number <= Repeats && suspects is not []; number++)
        {
            var again = (await RunAsync(repeat(number)))?.Entries;
            if (first is not null && again is not null)
            {
                suspects = [.. suspects.Except(first.DifferingFrom(again, ResultEntry.Tight))];
            }
            else if (first != again)
            {
                return [];
            }

            if (!HasTime)
            {
                break;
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
internal sealed class TrialsEndedException(string reason) : Exception(reason)
{
    public const string TooSlow =
        "they would add more than a second to the call. To have them, give a smaller `sample`, and load libraries at the top of the file";
}
