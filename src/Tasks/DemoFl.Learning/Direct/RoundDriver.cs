using System.Collections.Immutable;
using System.Diagnostics;
using DemoFl.Protocol;
using DemoFl.Sharing;

namespace DemoFl.Learning.Direct;

/// <summary>
/// Plays a task's rounds without the protocol, for simulations, attacks and rehearsals. It numbers, samples and repeats rounds as
/// <see cref="RunState"/> does while no node is ever away, and leaves all arithmetic to the task. One instance serves one run.
/// </summary>
internal sealed class RoundDriver(CoordinatorRules rules, DirectParties parties, IDirectRun run, SpareVectors spares)
{
    /// <summary>Rounds in a row that dropout may leave with too few parties. Chance alone would soon reach the job's own limit.</summary>
    private const int MaxShortRounds = 1_000;

    private readonly DirectCarrier _carrier = new(parties, rules.EffectiveLeaders, spares);
    private Round _lastRound;
    private bool _isFresh;
    private bool _hasFallenBack;
    private int _consecutiveAborts;

    /// <summary>The rounds since the last commit that had too few parties. A calibration does not reset it.</summary>
    private int _shortRounds;

    /// <summary>The number that seeded the last draw, while that draw is to be repeated.</summary>
    private Round? _draw;

    /// <summary>The probability that a drawn party misses a training round, from 0 to below 1.</summary>
    public double Dropout { get; init; }

    /// <summary>Plays rounds until the run ends.</summary>
    /// <param name="next">The task's first step.</param>
    /// <param name="lastRound">The highest round of a resumed run.</param>
    /// <param name="cancellation">Abandons the open round, unless it is being committed.</param>
    public async Task<NextStep.End> RunAsync(NextStep next, Round lastRound, CancellationToken cancellation)
    {
        _lastRound = lastRound;
        _isFresh = lastRound == default;
        while (true)
        {
            next = Expiry.After(_lastRound, next);
            if (next is not NextStep.Ask { Question: var question })
            {
                return (NextStep.End)next;
            }

            cancellation.ThrowIfCancellationRequested();
            next = await PlayAsync(question, cancellation);
        }
    }

    private async Task<NextStep> PlayAsync(Question question, CancellationToken cancellation)
    {
        long opened = Stopwatch.GetTimestamp();
        _lastRound = _isFresh && question.Calibrates ? default : _lastRound.Next;
        _isFresh = false;
        _draw ??= RoundDraws.NumberFor(rules, question, _lastRound, _consecutiveAborts);
        var randomness = RoundDraws.RandomnessOf(rules, _draw.Value);
        var order = WithSolver(question).Order(rules, _lastRound, Select(question, randomness));
        run.On(new CoordinatorEvent.RoundStarted(order));

        int[] asked = Remaining(order, randomness);
        if (asked.Length < order.KMin)
        {
            bool isByChance = Dropout > 0 && question.Skipped is null;
            return isByChance ? AfterDropout(question, order, asked.Length) : AfterTooFew(question, order, asked.Length, []);
        }

        var round = await _carrier.CarryAsync(order, asked, run.Content, cancellation);
        var refusals = ReportDeclines(order, round);
        if (round.Answered.Length < order.KMin)
        {
            return AfterTooFew(question, order, round.Answered.Length, refusals);
        }

        var outcome = await run.CommitAsync(order, round);
        var took = Stopwatch.GetElapsedTime(opened);
        return outcome switch
        {
            CoordinatorInput.CommitDone commit => AfterCommit(order, round.Answered, commit, took),
            CoordinatorInput.Rescaled rescaled => AfterRescale(question, order, round.Answered.Length, rescaled, took),
            CoordinatorInput.CommitFailed failure => AfterFailure(question, failure),
            _ => throw new UnreachableException(),
        };
    }

    private Question WithSolver(Question question)
    {
        if (question is not TrainingQuestion { Details.IsGradient: true } training || parties.WithoutGradients is not { } party)
        {
            return question;
        }

        if (!_hasFallenBack)
        {
            _hasFallenBack = true;
            run.On(RoundEvents.OfCustomTrainer(party));
        }

        return training.WithSgd(rules);
    }

    private ImmutableArray<NodeId> Select(Question question, SplitMix64 randomness)
    {
        IEnumerable<NodeId> selected = question.Exactly;
        if (question.Exactly.IsEmpty)
        {
            int count = question.PartiesOf(parties.Count, rules);
            selected = RoundDraws.Sample(randomness, question, parties.Count, count, NodeAt).Select(NodeAt);
        }

        return [.. selected.OrderBy(party => party.Value)];

        NodeId NodeAt(int position) => DirectParties.IdOf(parties.InDrawOrder(position));
    }

    /// <summary>The selected parties that do not drop out. A round that repeats a draw for other limits loses the same ones.</summary>
    private int[] Remaining(RoundOrder order, SplitMix64 randomness)
    {
        int[] selected = [.. order.Participants.Select(DirectParties.IndexOf)];
        bool trains = order.Noise is not null || order is RoundSpec { EvaluatesModel: false, Training.Stage: TrainingStage.Training };
        if (Dropout == 0 || !trains)
        {
            return selected;
        }

        var chance = new SplitMix64(randomness.Next() + (ulong)_shortRounds);
        return Array.FindAll(selected, _ => chance.Below(int.MaxValue) >= Dropout * int.MaxValue);
    }

    /// <summary>Returns the refusals that no repeat would change.</summary>
    private List<CoordinatorEvent.Refused> ReportDeclines(RoundOrder order, CarriedRound round)
    {
        List<CoordinatorEvent.Refused> lasting = [];
        foreach (var (party, decline) in round.Declines)
        {
            var id = DirectParties.IdOf(party);
            var refused = decline.ToEvent(order.Round, id);
            var dropped = new CoordinatorEvent.Dropped(order.Round, id, parties.NameOf(party), OutCause.Declined, decline.Reason);
            run.On(refused);
            run.On(dropped with { DeclineCause = decline.Cause });
            if (decline.IsFinal)
            {
                lasting.Add(refused);
            }
        }

        return lasting;
    }

    private NextStep AfterCommit(RoundOrder order, int[] answered, CoordinatorInput.CommitDone commit, TimeSpan took)
    {
        EndDraw();
        _consecutiveAborts = 0;
        _shortRounds = 0;
        _carrier.Committed(order, answered, commit.Totals);
        run.On(RoundEvents.OfCommit(order, answered.Length, commit.Totals, took));
        if (commit.Notice is { } notice)
        {
            run.On(notice);
        }

        return commit.Next;
    }

    /// <summary>Keeps the draw, because a new one would favour parties with small updates.</summary>
    private NextStep AfterRescale(Question question, RoundOrder order, int answered, CoordinatorInput.Rescaled rescaled, TimeSpan took)
    {
        var repeated = question.Repeated(rescaled.Limits, rescaled.Contributors);
        if (order is RoundSpec { Purpose: RoundPurpose.Update })
        {
            return AfterAbort(repeated, RoundEvents.OfOverflow(order.Round));
        }

        _consecutiveAborts = 0;
        run.On(RoundEvents.OfMeasurement(order, answered, took));
        return new NextStep.Ask(repeated);
    }

    private NextStep AfterFailure(Question question, CoordinatorInput.CommitFailed failure)
    {
        EndDraw();
        bool isLastAttempt = _consecutiveAborts + 1 >= Math.Min(RunState.EvaluationAttempts, rules.MaxConsecutiveAborts);
        var next = AfterAbort(question, new CoordinatorEvent.Aborted(failure.Round, failure.Reason));
        if (failure.EndsRun)
        {
            return new NextStep.End(false, failure.Reason);
        }

        return isLastAttempt && question.Skipped is { } skipped ? Instead(skipped) : next;
    }

    private NextStep AfterDropout(Question question, RoundOrder order, int remaining)
    {
        EndDraw();
        _shortRounds++;
        string reason = TooFew(order, remaining);
        run.On(new CoordinatorEvent.Aborted(order.Round, reason));
        return _shortRounds < MaxShortRounds ? new NextStep.Ask(question) : RunState.EndAfter(_shortRounds, reason);
    }

    private static string TooFew(RoundOrder order, int answered) =>
        $"{answered} of {order.Participants.Length} parties answered, and the sum needs {order.KMin}";

    private NextStep AfterTooFew(Question question, RoundOrder order, int answered, List<CoordinatorEvent.Refused> refusals)
    {
        EndDraw();
        _shortRounds++;
        var next = AfterAbort(question, new CoordinatorEvent.Aborted(order.Round, TooFew(order, answered)));
        if (question.Skipped is { } skipped)
        {
            return Instead(skipped);
        }

        int candidates = question.Exactly.IsEmpty ? parties.Count : question.Exactly.Length;
        bool isHopeless = candidates - refusals.Count < order.KMin && question.Without?.Then is not NextStep.Ask;
        return isHopeless ? RunState.RefusedBy(refusals, id => parties.NameOf(DirectParties.IndexOf(id))) : next;
    }

    private NextStep AfterAbort(Question question, CoordinatorEvent.Aborted aborted)
    {
        run.On(aborted);
        _consecutiveAborts++;
        if (_consecutiveAborts < rules.MaxConsecutiveAborts)
        {
            return new NextStep.Ask(question);
        }

        return question.Without?.Then is NextStep.Ask other ? Instead(other) : RunState.EndAfter(_consecutiveAborts, aborted.Reason);
    }

    private NextStep Instead(NextStep next)
    {
        _consecutiveAborts = 0;
        return next;
    }

    private void EndDraw()
    {
        _draw = null;
        _carrier.ForgetCalibration();
    }
}
