using System.Globalization;
using DemoFl.Wire.Connections;

namespace DemoFl.Sdk;

/// <summary>The trainers of one call: their turns and failures. Thread-safe.</summary>
internal sealed class Trainers
{
    /// <summary>The wait, at the end of a call, for a trainer that does not check its cancellation token.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly Party[] _parties;

    /// <summary>The last call in each queue of turns. It ends after those before it.</summary>
    private readonly Dictionary<string, Task> _last = [];

    public Trainers(LibraryCall call, Party[] parties)
    {
        Call = call;
        _parties = [.. parties.Where(party => party.Trainer is not null).DistinctBy(party => party.Name)];
        ByParty = _parties.ToDictionary(
            party => party.Name,
            IInProcessTrainer (party) => new ServedTrainer(party.Name, party.Trainer!, this)
        );
    }

    public LibraryCall Call { get; }
    public IReadOnlyDictionary<string, IInProcessTrainer> ByParty { get; }
    public bool AcceptsFailures { get; init; }
    public bool TakeTurns { get; init; }

    /// <summary>Runs the user's code in its turn, on a thread of its own. Cancellation ends the wait, even if the code goes on.</summary>
    public Task<T> InTurnAsync<T>(string party, Func<T> work, CancellationToken cancellation)
    {
        const TaskContinuationOptions InOrder =
            TaskContinuationOptions.LongRunning
            | TaskContinuationOptions.LazyCancellation
            | TaskContinuationOptions.RunContinuationsAsynchronously;
        lock (_last)
        {
            string queue = TakeTurns ? "" : party;
            var turn = _last.GetValueOrDefault(queue, Task.CompletedTask).ContinueWith(Work, cancellation, InOrder, TaskScheduler.Default);
            _last[queue] = EndOfAsync(turn);
            return turn.WaitAsync(cancellation);
        }

        T Work(Task _)
        {
            CultureInfo.CurrentCulture = Call.Culture;
            return work();
        }
    }

    /// <summary>Ends the call, unless a failure only costs its party the round.</summary>
    public void Fail(string message, Exception? cause)
    {
        Call.TrainerFailure = cause ?? Call.TrainerFailure;
        if (!AcceptsFailures)
        {
            Call.Fail(new FederationException(message, cause));
        }
        else if (cause is not null)
        {
            Call.Logger.Log(LogLevel.Error, default, message, cause, (text, _) => text);
        }
    }

    public async Task IdleAsync()
    {
        var idle = AllTurns();
        await idle.WaitAsync(Patience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!idle.IsCompleted)
        {
            const string Text = "A trainer is still running, and its model is not final. Let it check RoundPlan.CancellationToken.";
            DiagnosticSink.Report(TrainerCodes.TrainerStillBusy.Of(Text));
        }
    }

    /// <summary>Hands over the final model, unless a trainer is still running.</summary>
    public void Load(ModelWeights? model)
    {
        if (model is not null && AllTurns().IsCompleted)
        {
            Array.ForEach(_parties, party => party.Trainer!.Load(model));
        }
    }

    private static async Task EndOfAsync(Task turn) => await turn.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private Task AllTurns()
    {
        lock (_last)
        {
            return Task.WhenAll(_last.Values);
        }
    }
}
