using System.Collections.Immutable;
using DemoFl.Coordinator.Storage;
using DemoFl.Mesh.Consensus;
using DemoFl.Mesh.Models;
using DemoFl.Protocol;
using Microsoft.Extensions.Logging;

namespace DemoFl.Institution;

/// <summary>What follows for this institution from what all agree on: where its node goes, which models it keeps, when it coordinates, and when the run is over.</summary>
internal sealed class AgreementFollower(
    PeerList peers, NodeId self, CoordinatorRules rules, ModelShelf models, ModelSupply supply, ModelEvaluation evaluation, CurrentCoordinator currentCoordinator, ElectedCoordinator elected,
    RunCompletion completion, IInstitutionObserver observer, ILogger logger, TimeProvider clock) : IAgreementListener
{
    private static readonly TimeSpan BetweenTries = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ReasonPatience = TimeSpan.FromSeconds(2);

    private readonly Lock _settling = new();
    private volatile Agreement.RoundCommitted? _last;
    private Round? _settled;
    private LogPosition? _end;
    private volatile ConsensusSnapshot? _newest;

    /// <summary>Whether the run's states are sums, of which only the last is needed.</summary>
    public required bool KeepsOnlyLastState { get; init; }

    public void Recall(ConsensusSnapshot state)
    {
        if (state.Round is { } last)
        {
            _ = CatchUpAsync(last, state.CommittedRounds, isNews: false);
        }
    }

    public void Agreed(ConsensusSnapshot before, ConsensusSnapshot now, ImmutableArray<Agreement.RoundCommitted> rounds)
    {
        if (now.Leaders is { } leaders && leaders != before.Leaders)
        {
            observer.On(new InstitutionEvent.LeadersAgreed(leaders.Term, [.. leaders.Seats.Select(s => peers.NameOf(s.Holder))]));
        }

        for (int i = 0; i < rounds.Length; i++)
        {
            if (supply.Has(rounds[i]))
            {
                _last = rounds[i];
                Settle(rounds[i], now.CommittedRounds - rounds.Skip(i + 1).Count(r => r.Result.Counts), isNews: true);
            }
        }

        if (now.Round is { } last && last != before.Round && last != _last)
        {
            // It was committed without this institution.
            _ = CatchUpAsync(last, now.CommittedRounds, isNews: true);
        }

        _newest = now;
        if (now.Last == _end && now.Round?.Result.IsRewind() == true)
        {
            _ = FailUnlessResumedAsync(now);
        }
    }

    public void Ended(Agreement.RunEnded ended, ConsensusSnapshot state)
    {
        _end = state.Last;
        completion.Ended(ended, state);
    }

    public void WaitsToCount() => observer.On(new InstitutionEvent.WaitsToCount());

    public void Counts() => observer.On(new InstitutionEvent.Counts());

    public void RolledBack(ConsensusEffect.RolledBack rollback)
    {
        string witness = peers.NameOf(rollback.Witness);
        RollbackLog.Warn(logger, rollback.Stored, rollback.Acknowledged, witness);
        observer.On(new InstitutionEvent.RolledBack(witness, rollback.Stored, rollback.Acknowledged));
    }

    public void Follows(NodeId coordinator)
    {
        string name = peers.NameOf(coordinator);
        Log.Follows(logger, name);
        observer.On(new InstitutionEvent.Follows(name, coordinator == self));
        currentCoordinator.Set(coordinator);
    }

    public void TookOffice(ConsensusSnapshot state) => elected.Begin(state);

    public void LeftOffice() => elected.End();

    /// <summary>Ends a failed query if the node does not hear of it. A later entry shows that the others have been restarted.</summary>
    private async Task FailUnlessResumedAsync(ConsensusSnapshot ended)
    {
        await Task.Delay(ReasonPatience, clock);
        if (ReferenceEquals(_newest, ended))
        {
            completion.QueryFailed();
        }
    }

    /// <summary>Gets the last model from who has it, unless there is a later one by then.</summary>
    private async Task CatchUpAsync(Agreement.RoundCommitted last, int committed, bool isNews)
    {
        _last = last;
        while (!await supply.TryFetchAsync(last, null))
        {
            await Task.Delay(BetweenTries, clock);
            if (_last != last || supply.IsClosed)
            {
                return;
            }
        }

        Settle(last, committed, isNews, isAfterGap: isNews);
    }

    private void Settle(Agreement.RoundCommitted round, int committed, bool isNews, bool isAfterGap = false)
    {
        using var settling = _settling.EnterScope();
        if (round.Round <= _settled)
        {
            // A slow fetch finished after a later round's.
            return;
        }

        _settled = round.Round;
        if (KeepsOnlyLastState && isAfterGap)
        {
            // The query may have failed meanwhile, and have been asked again.
            models.DiscardBefore(round.Round);
        }

        models.Agreed(round.Round);
        if (round.Result.IsRewind())
        {
            models.DiscardBefore(round.Round);
        }
        else if (isNews)
        {
            evaluation.Judge(round, isTrained: committed > rules.StatisticsRounds);
        }

        completion.Stored(round, committed);
    }
}
