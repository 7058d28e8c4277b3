using DemoFl.Coordinator.Events;
using DemoFl.Hosting.Simulations;

namespace DemoFl.Hosting.Runs;

// Plays the run without the protocol, in this process.
internal sealed partial class LocalRun
{
    private async Task<int> SimulateAsync(RunOptions started, Task<CliException> trainerFailed, CancellationToken cancellation)
    {
        var values = LocalPlan.WithDefaults(job, started);
        _outcome.Names = SimulatedParties.NamesOf(values, started);

        // The simulation gets a sink of its own, as a server process has. What it shows goes to the command's.
        var ofCommand = DiagnosticSink.Current;
        DiagnosticSink.Current = new DiagnosticSink(diagnostic => InCommand(() => OnDiagnostic(diagnostic)));
        var events = new EventLines(line => InCommand(() => OnServerEvent((RunLine)line, line.ToJson())));

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var running = Task.Run(() => new Simulation(values, started, events).RunAsync(stop.Token), CancellationToken.None);
        await Task.WhenAny(running, trainerFailed);
        if (trainerFailed.IsCompleted && !cancellation.IsCancellationRequested)
        {
            await stop.CancelAsync();
            await Task.WhenAny(running);
            throw await trainerFailed;
        }

        int exitCode = await running;
        if (_outcome.End is { } end)
        {
            InCommand(() => Say(end));
        }

        return exitCode;

        void InCommand(Action show)
        {
            var own = DiagnosticSink.Current;
            DiagnosticSink.Current = ofCommand;
            try
            {
                show();
            }
            finally
            {
                DiagnosticSink.Current = own;
            }
        }
    }
}
