namespace DemoFl.Simulation;

/// <summary>
/// An update leaves its node in one round at most, and only in a round that asks for its model and plan (P4). Also adds up the time that
/// trainers spend.
/// </summary>
internal sealed class TrainingPromises(Tally tally)
{
    private readonly Dictionary<(Round Round, Contribution From), LocalTraining> _answers = [];
    private readonly HashSet<LocalTraining> _all = [];
    private readonly HashSet<LocalTraining> _committed = [];
    private readonly Dictionary<(LocalTraining Training, bool IsCalibration), Round> _sent = [];

    /// <summary>The time of all training, and of the training that reached a committed model.</summary>
    public (TimeSpan All, TimeSpan Committed) Spent => (CostOf(_all), CostOf(_committed));

    public void OnAnswered(NodeHost party, Round round, Nonce nonce, LocalTraining training)
    {
        _answers[(round, new Contribution(party.Resident.Id, nonce.Hash))] = training;
        _all.Add(training);
    }

    public void OnSubmitted(NodeHost party, NodeEffect.SubmitVector submit)
    {
        string name = party.Resident.Name;
        var asked = submit.Spec;
        var training = _answers[(asked.Round, new Contribution(party.Resident.Id, submit.Nonce.Hash))];
        var key = (training, asked is RoundSpec { Purpose: RoundPurpose.Calibration });
        Promise.Require(
            _sent.TryAdd(key, asked.Round) || _sent[key] == asked.Round,
            $"P4: {name} sends in round {asked.Round} the update that left in round {_sent[key]}"
        );
        Promise.Require(
            training.Request.Content == asked.Content && (training.Request as RoundSpec)?.Training == (asked as RoundSpec)?.Training,
            $"P4: {name} answers round {asked.Round} with an update for another model or plan"
        );
        if (training.Request.Round != asked.Round && training.Request is not RoundSpec { Purpose: RoundPurpose.Calibration })
        {
            tally.Count("updates kept from an earlier round");
        }
    }

    public void OnCommit(CoordinatorEffect.CommitRound commit) =>
        _committed.UnionWith(commit.Intersection.Contributions.Select(c => _answers[(commit.Spec.Round, c)]));

    private static TimeSpan CostOf(IEnumerable<LocalTraining> trainings) => TimeSpan.FromTicks(trainings.Sum(t => t.Cost.Ticks));
}
