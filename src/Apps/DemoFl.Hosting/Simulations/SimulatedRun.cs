using DemoFl.Coordinator;
using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Rounds;
using DemoFl.Coordinator.Storage;
using DemoFl.Coordinator.Vectors;
using DemoFl.Learning.Direct;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Rounds;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Hosting.Simulations;

/// <summary>The coordinator's side of a simulation. It commits, evaluates and reports with the code of a server.</summary>
internal sealed class SimulatedRun : IDirectRun, IAsyncDisposable
{
    private readonly RunFolder _folder;
    private readonly SimulatedParties _parties;
    private readonly OneAtATime _observer;
    private readonly EstimatedTraffic _traffic;
    private readonly VectorIntake _noUploads;
    private readonly RoundWork _work;
    private readonly DroppedParties _dropped = new();

    public SimulatedRun(Job job, RunFolder folder, RunProgress progress, SimulatedParties parties, IRunObserver observer, bool namesParties)
    {
        _folder = folder;
        _parties = parties;
        _observer = new OneAtATime(observer);
        _traffic = new EstimatedTraffic(job.Rules.EffectiveLeaders, parties.Count);
        _noUploads = new VectorIntake(memoryBudgetBytes: 0, folder.Folder);
        var durable = new JournaledRun(folder, job);
        _work = new RoundWork(job, durable, _noUploads, _traffic.Meter, progress, _observer, NullLogger<RoundWork>.Instance)
        {
            Checks = job.Definition.CreateChecks(id => parties.NameOf(DirectParties.IndexOf(id))),
            Names = parties,
            NamesSample = namesParties,
            StoreFigures = StoreFigures,
        };
        PartyFigures.ForgetAfter(progress.LastCommit, folder.Folder);
        _work.Begin();
    }

    public Blob Content => _work.Model.Blob;

    public async Task<CoordinatorInput> CommitAsync(RoundOrder order, CarriedRound round)
    {
        _traffic.Count(order, _work.Model, round.Answered);
        if (!order.IsCalibration())
        {
            // Not at its opening, so that an interrupted round keeps its number.
            _folder.Append(JournaledRun.RecordOf(new JournalEntry.RoundOpened(order.Round)));
        }

        var answer = new TaskCompletionSource<CoordinatorInput>(TaskCreationOptions.RunContinuationsAsynchronously);
        var summed = new PartySet(round.Answered.Select(party => new Contribution(DirectParties.IdOf(party), NonceHash: default)));
        _work.Commit(order, summed, round.Sum, Post);
        await Task.WhenAny(answer.Task, _work.Fatal);
        await RequireIntactAsync();
        return await answer.Task;

        ValueTask Post(CoordinatorInput input)
        {
            answer.SetResult(input);
            return ValueTask.CompletedTask;
        }
    }

    public void On(CoordinatorEvent happened)
    {
        var numbered = happened is CoordinatorEvent.Dropped lost ? lost with { JobRound = _work.JobRound } : happened;
        _observer.On(_dropped.Record(numbered));
        _work.On(happened);
    }

    /// <summary>Reports the findings that wait for the end, and finishes the last evaluation.</summary>
    /// <exception cref="IOException">The run's files could not be written.</exception>
    public async Task FinishAsync(NextStep.End end)
    {
        foreach (var row in _dropped.WithEarlier(_folder.Folder))
        {
            _observer.On(new CoordinatorEvent.Warning(row.ToDiagnostic()) { IsSummary = true });
        }

        if (!end.Succeeded)
        {
            _work.Interrupted();
        }

        await _work.FinishAsync();
        await RequireIntactAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _work.FinishAsync();
        _noUploads.Dispose();
    }

    private async Task RequireIntactAsync()
    {
        if (_work.Fatal.IsCompleted)
        {
            var failure = await _work.Fatal;
            throw new IOException(failure.Message, failure);
        }
    }

    private long StoreFigures(PartySet summed)
    {
        int[] parties = [.. summed.Contributions.Select(contribution => DirectParties.IndexOf(contribution.Party))];
        return PartyFigures.Append(_folder.Folder, _parties.TakeFigures(parties));
    }
}
