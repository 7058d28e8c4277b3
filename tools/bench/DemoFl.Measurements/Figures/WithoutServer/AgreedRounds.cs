using System.Text.Json.Nodes;

namespace DemoFl.Measurements.Figures.WithoutServer;

/// <summary>A committed round, how many parties are in its sum, and how good its model is.</summary>
internal sealed record JudgedRound(ulong Round, int Parties, double Accuracy);

/// <summary>What institutions say of the rounds that they agree on. Thread-safe.</summary>
internal sealed class AgreedRounds
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<ulong, (string Model, int Parties, double? Accuracy)> _rounds = [];

    /// <summary>Committed rounds, in order.</summary>
    /// <exception cref="MeasurementException">A model was judged by nobody.</exception>
    public IReadOnlyList<JudgedRound> All
    {
        get
        {
            lock (_gate)
            {
                return
                [
                    .. _rounds.Select(r => new JudgedRound(
                        r.Key, r.Value.Parties, r.Value.Accuracy ?? throw new MeasurementException($"No institution judged the model of round {r.Key}."))),
                ];
            }
        }
    }

    /// <summary>Takes an event of one institution.</summary>
    /// <exception cref="MeasurementException">Another one has another model of that round.</exception>
    public void Take(JsonNode happened)
    {
        if ((string?)happened["event"] != "roundAgreed")
        {
            return;
        }

        ulong round = (ulong)happened["round"]!;
        string model = (string)happened["model"]!;
        lock (_gate)
        {
            var before = _rounds.GetValueOrDefault(round, (model, 0, null));
            _rounds[round] = before.Model == model
                ? (model, (int)happened["parties"]!, before.Accuracy ?? (double?)happened["accuracy"])
                : throw new MeasurementException($"Two institutions have two models of round {round}: {before.Model} and {model}.");
        }
    }
}
