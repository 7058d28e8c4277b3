namespace DemoFl.Simulation;

/// <summary>One ledger simulation's configuration, derived from its seed.</summary>
/// <param name="Common">The parties and the injected faults.</param>
/// <param name="Liars">The number of Byzantine parties, which have the highest indices.</param>
/// <param name="IsProofOfWork">True for proof of work, false for rotating proposers and votes.</param>
internal sealed record LedgerScenario(ConsensusScenario Common, int Liars, bool IsProofOfWork)
{
    public static readonly WorkTarget Target = new(TimeSpan.FromMilliseconds(250));

    private static readonly int[] Sizes = [1, 2, 3, 3, 4, 4, 4, 5, 7, 7, 10];

    /// <summary>Whether there are more Byzantine parties than voting tolerates.</summary>
    public bool IsBroken => !IsProofOfWork && Liars > MaxByzantine(Common.Members);

    public BlockRules RulesOf(int holder) => new(holder, Common.Members, TimeSpan.FromMilliseconds(80), TimeSpan.FromMilliseconds(60));

    /// <summary>Draws a scenario with at most the tolerated number of Byzantine parties.</summary>
    public static LedgerScenario From(ulong seed)
    {
        var draw = Randomness.For(seed, "ledger");
        int holders = draw.Pick(Sizes),
            most = MaxByzantine(holders);
        var common = ConsensusScenario.From(seed);
        common = common with { Faults = common.Faults & ~ConsensusFaults.RestoredDisks };

        // Two of the eight fault kinds apply only to institutions.
        common = common with { Members = holders, Faults = (ConsensusFaults)((int)common.Faults / 4), LatestWord = common.LongestDelay };
        return new LedgerScenario(common, draw.OneIn(3) ? 0 : draw.Below(most + 1), draw.OneIn(4));
    }

    /// <summary>The number of Byzantine parties tolerated: fewer than a third.</summary>
    public static int MaxByzantine(int holders) => (holders - 1) / 3;
}
