using DemoFl.Learning;
using DemoFl.Measurements.Federations;
using DemoFl.Node;
using DemoFl.Relay;

namespace DemoFl.Measurements.Figures.Dropouts;

/// <summary>Per-round results of a federation with dropouts.</summary>
/// <param name="Rate">The chance of a selected party to drop out of a round.</param>
/// <param name="Parties">How many were selected.</param>
/// <param name="Summed">How many were summed.</param>
/// <param name="Accuracy">Share of the test examples classified correctly.</param>
internal sealed record DropoutRun(double Rate, IReadOnlyList<int> Parties, IReadOnlyList<int> Summed, IReadOnlyList<double> Accuracy)
{
    private const ulong Seed = 1;

    /// <summary>Whether a party drops out of a round: it follows from its index, the round and the seed.</summary>
    public static bool DropsOut(int party, Round round, double rate) =>
        new SplitMix64((Seed << 48) ^ (round.Value << 16) ^ (ulong)party).Below(100_000) < rate * 100_000;

    /// <summary>Runs it.</summary>
    /// <param name="rate">The chance to drop out.</param>
    /// <param name="parts">Each party's examples.</param>
    /// <param name="model">The model to train.</param>
    /// <param name="heldOut">The test examples.</param>
    /// <param name="fraction">Fraction of parties selected per round.</param>
    /// <param name="rounds">Rounds to commit.</param>
    /// <param name="epochs">Local epochs.</param>
    /// <param name="told">Called for every committed round.</param>
    /// <param name="cancellation">Ends it.</param>
    /// <exception cref="MeasurementException">The run did not succeed.</exception>
    public static async Task<DropoutRun> MeasureAsync(
        double rate,
        IReadOnlyList<Dataset> parts,
        Model model,
        Dataset heldOut,
        double fraction,
        int rounds,
        int epochs,
        Action<RoundReport> told,
        CancellationToken cancellation
    )
    {
        var rules = LocalFederation.RulesOf(parts.Count, rounds, model.Name, model.Layout.Length, epochs) with
        {
            Fraction = fraction,

            // Leaders must not time out on a busy machine.
            Care = LeaderCare.Default with
            {
                Heartbeat = TimeSpan.FromMinutes(1),
            },
        };
        var reports = new List<RoundReport>();
        var watch = new Watch { Reported = reports.Add + told };
        await TrainingFederation.RunAsync(Job.Of("drop-outs", model, Seed, rules, heldOut), parts, MayDropOut, watch, cancellation);
        int[] selected = [.. reports.Select(report => report.Parties)];
        int[] summed = [.. reports.Select(report => report.Intersection)];
        double[] accuracy = [.. reports.Select(report => Math.Round(report.Accuracy, 6))];
        return new DropoutRun(rate, selected, summed, accuracy);

        void MayDropOut(int party, RoundSpec spec)
        {
            if (DropsOut(party, spec.Round, rate))
                throw new TrainerException("dropped out");
        }
    }
}
