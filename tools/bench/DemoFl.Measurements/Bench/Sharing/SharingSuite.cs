namespace DemoFl.Measurements.Bench.Sharing;

/// <summary>
/// Single-core cost of secret sharing for party, leader and coordinator, against the lower bound of keystream generation and memory
/// traffic. d = 1,000,000, k = 32, three leaders, 1,000 parties.
/// </summary>
internal sealed class SharingSuite : ISuite
{
    private const double VectorBytes = (double)PartyUpdate.Length * sizeof(uint);

    // Rounding takes as many random bytes as a mask.
    private const int KeystreamsOfParty = PartyUpdate.Leaders + 1;

    public string Name => "sharing";

    public Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        // Each comparison with a cipher takes over a second.
        var (warmUps, pairs, cipherPairs, updates, parties) = isQuick ? (0, 1, 1, 1, 4) : (5, 31, 21, 20, 64);
        using var update = new PartyUpdate();
        using var leader = new Leader(parties);
        using var vector = new SealedVector();
        var received = new ReceivedVectors();
        var keystream = CipherRate.OfKeystream(isQuick);
        var sealing = CipherRate.OfSealing(isQuick);
        double Prepare() => InTurn.SecondsOf(update.Prepare, updates);
        double Copy() => InTurn.SecondsOf(update.Copy, updates);
        double AddMask() => InTurn.SecondsOf(leader.AddMasks) / parties;
        double Keystream() => VectorBytes / keystream.BytesPerSecond();
        double[][] masks = InTurn.Run(Math.Min(2, warmUps), cipherPairs, Prepare, Copy, AddMask, Keystream);

        double Add() => InTurn.SecondsOf(() => received.Add(parties)) / parties;
        double AddPlainly() => InTurn.SecondsOf(() => received.AddPlainly(parties)) / parties;
        double[][] sums = InTurn.Run(warmUps, pairs, Add, AddPlainly);
        if (!received.Agree())
            throw new InvalidOperationException("The two sums differ.");

        double DecodeOnce() => InTurn.SecondsOf(update.Decode);
        double CopyOnce() => InTurn.SecondsOf(update.Copy);
        double[][] moves = InTurn.Run(warmUps, pairs, DecodeOnce, CopyOnce);
        double[][] seals = InTurn.Run(
            Math.Min(2, warmUps),
            cipherPairs,
            () => InTurn.SecondsOf(vector.Pass, updates),
            () => 2 * VectorBytes / sealing.BytesPerSecond()
        );
        return Task.FromResult<IReadOnlyList<Row>>([
            Compare(
                "party-encode-mask",
                masks[0],
                masks[1].Zip(masks[3], (copy, stream) => copy + (KeystreamsOfParty * stream)),
                Budget.AtMost(2),
                beside: keystream
            ),
            Compare("leader-masks", masks[2], masks[3], Budget.AtMost(1.3), PartyUpdate.Parties, keystream),
            Compare("coordinator-sum", sums[0], sums[1], Budget.AtMost(1.5), PartyUpdate.Parties),
            Compare("decode", moves[0], moves[1]),
            Compare("seal-open", seals[0], seals[1], beside: sealing),
        ]);
    }

    /// <summary>Converts seconds per vector to milliseconds for the given number of vectors.</summary>
    private static Row Compare(
        string name,
        IEnumerable<double> ours,
        IEnumerable<double> reference,
        Budget? budget = null,
        int vectors = 1,
        CipherRate? beside = null
    )
    {
        string unit = beside is null ? "ms" : $"ms ({beside.Maker})";
        return Row.Compare(name, unit, Milliseconds(ours), Milliseconds(reference), budget);

        double[] Milliseconds(IEnumerable<double> perVector) => [.. perVector.Select(seconds => 1000 * vectors * seconds)];
    }
}
