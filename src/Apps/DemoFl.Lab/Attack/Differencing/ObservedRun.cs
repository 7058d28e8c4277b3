using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Relay;

namespace DemoFl.Lab.Attack.Differencing;

/// <summary>
/// Runs a whole job and keeps every update. The production coordinator chooses the parties, and the production trainer computes their
/// updates. The network, the leaders and their masks, which cancel in the sum, are omitted.
/// </summary>
internal sealed class ObservedRun
{
    /// <summary>An empty pool of spare cores, so that each party trains on one thread.</summary>
    private static readonly SemaphoreSlim Processors = new(0);

    private readonly Job _job;
    private readonly CoordinatorRules _rules;
    private readonly float[] _model;
    private readonly List<Site> _sites = [];
    private readonly Queue<CoordinatorInput> _inputs = new();
    private readonly Dictionary<int, long> _examples = [];
    private Dictionary<int, double[]> _updates = [];

    /// <param name="values">The job.</param>
    /// <param name="policy">Null to draw parties individually and in silence, as a local run does.</param>
    public ObservedRun(JobValues values, PartyLossPolicy? policy)
    {
        _job = JobFactory.Make(values);
        _rules = _job.Rules with { Layout = Layout.Plain, OnPartyLost = policy, Options = null, DeadlineCap = null };
        _model = _job.Start.ToArray();
        var data = JobFactory.Load(values).Data.Train;
        foreach (var (index, rows) in Partitioner.Split(data, values.Partition, values.Parties, values.Seed).Index())
        {
            var (party, objection) = LocalParty.For(values.Model, data.Input, data.Classes, _model.Length, data.Subset(rows));
            var id = new NodeId(Hash256.Of([(byte)index]));
            _sites.Add(new Site(id, $"site-{index + 1:00}", party ?? throw new CliException($"{objection}.")));
        }
    }

    /// <summary>The last site leaves after so many rounds, and returns only if the run waits for it; null if it stays.</summary>
    public int? LossAfter { get; init; }

    /// <summary>The chance of each site to miss a round, from 0 to 100.</summary>
    public int DropoutPercent { get; init; }

    /// <summary>For each round, the updates in its sum by site index, weighted by their examples.</summary>
    public List<Dictionary<int, double[]>> Rounds { get; } = [];

    public bool HasWarned { get; private set; }

    /// <summary>Runs to the end, and returns the final model's test accuracy.</summary>
    public double Play(CancellationToken cancellation)
    {
        var test = _job.HeldOut ?? throw new CliException("--data has no test examples. Use a dataset that has some.");
        var machine = new CoordinatorMachine(_rules, new CoordinatorProgress(default, default, 0, Next()), entropy: 0);
        _sites.ForEach(Arrive);
        while (_inputs.TryDequeue(out var input))
        {
            List<CoordinatorEffect> effects = [];
            machine.Step(input, TimeSpan.Zero, effects);
            effects.ForEach(effect => Carry(effect, cancellation));
        }

        return Evaluator.Evaluate(_job.Model!, _model, test, cancellation).Accuracy;
    }

    private void Carry(CoordinatorEffect effect, CancellationToken cancellation)
    {
        switch (effect)
        {
            case CoordinatorEffect.AcceptVectors m:
                Train((RoundSpec)m.Spec, cancellation);
                break;
            case CoordinatorEffect.PrepareClosing m:
                _inputs.Enqueue(new CoordinatorInput.ClosingPrepared(m.Spec.Round, m.Attempt));
                break;
            case CoordinatorEffect.CommitRound m:
                Commit(m.Spec.Round, m.Intersection);
                break;
            case CoordinatorEffect.Report { Event: CoordinatorEvent.WaitingForParties }:
                Arrive(_sites[^1]);
                break;
            case CoordinatorEffect.Report { Event: CoordinatorEvent.Warning }:
                HasWarned = true;
                break;
        }
    }

    private void Train(RoundSpec round, CancellationToken cancellation)
    {
        _updates = [];
        var dropouts = new SplitMix64(round.Round.Value);
        foreach (var (index, site) in _sites.Index().Where(site => round.Participants.Contains(site.Item.Id)))
        {
            if (dropouts.Below(100) < DropoutPercent)
            {
                var outage = new Decline(DeclineCause.TrainerUnreachable, "its trainer cannot be reached");
                _inputs.Enqueue(new CoordinatorInput.NodeSaid(site.Id, outage.ToMessage(round.Round)));
                continue;
            }

            float[] trained = [.. _model];
            long examples = site.Party.Answer(trained, round, site.Name, Processors, cancellation).SampleCount;
            _updates[index] = [.. trained.Zip(_model, (after, before) => (double)examples * (after - before))];
            _examples[index] = examples;
            _inputs.Enqueue(new CoordinatorInput.VectorReceived(site.Id, round.Round, NonceHash: default));
        }
    }

    private void Commit(Round round, PartySet summed)
    {
        var updates = _updates.IntersectBy(summed.Contributions.Select(c => c.Party), update => _sites[update.Key].Id).ToDictionary();
        long examples = updates.Keys.Sum(site => _examples[site]);
        Rounds.Add(updates);
        foreach (double[] update in updates.Values)
        {
            for (int i = 0; i < _model.Length; i++)
            {
                _model[i] += (float)(update[i] / examples);
            }
        }

        if (Rounds.Count == LossAfter)
        {
            _inputs.Enqueue(new CoordinatorInput.NodeDeparted(_sites[^1].Id, Incarnation: default));
        }

        _inputs.Enqueue(new CoordinatorInput.CommitDone(round, AttackedRound.HashOf(_model), new RoundTotals(0, 0, 0, 0, 0), Next()));
    }

    private void Arrive(Site site) =>
        _inputs.Enqueue(new CoordinatorInput.NodeArrived(site.Id, site.Name, Incarnation: default, CanLead: false));

    private NextStep Next() => TrainingQuestion.After(_rules, Rounds.Count, AttackedRound.HashOf(_model), _rules.Encoding.Clip, null);

    private sealed record Site(NodeId Id, string Name, LocalParty Party);
}
