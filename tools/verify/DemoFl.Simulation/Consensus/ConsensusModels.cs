namespace DemoFl.Simulation;

/// <summary>The models on an institution's disk.</summary>
internal sealed class ConsensusModels
{
    private Dictionary<Hash256, Round> _rounds = [];

    public bool Has(Agreement.RoundCommitted round) => _rounds.ContainsKey(round.Result.Model);

    /// <summary>Durable when it returns.</summary>
    public void Keep(Agreement.RoundCommitted round) => _rounds[round.Result.Model] = round.Round;

    public ConsensusModels Copy() => new() { _rounds = new(_rounds) };

    public void ForgetBefore(Round round)
    {
        foreach (var old in _rounds.Where(m => m.Value < round).ToArray())
        {
            _rounds.Remove(old.Key);
        }
    }
}
