namespace DemoFl.Ledger;

/// <summary>
/// Each party's work and balance, from the committed blocks alone (Chen et al. 2018, section IV-A). A block earns its writer the reward.
/// The data holders with a vector in it share that cost equally; under pseudonyms, all data holders do.
/// </summary>
internal sealed class LedgerTally(LedgerTerms terms)
{
    private readonly int[] _written = new int[terms.Holders.Length],
        _omitted = new int[terms.Holders.Length];
    private readonly double[] _shares = new double[terms.Holders.Length];

    /// <summary>Vectors that the aggregation rule excluded, by name or pseudonym.</summary>
    public Dictionary<string, int> Excluded { get; } = new(StringComparer.Ordinal);

    public IEnumerable<Account> Accounts => Enumerable.Range(0, terms.Holders.Length).Select(AccountOf);

    /// <summary>Counts the last block of a state.</summary>
    public void Add(LedgerState state)
    {
        _written[state.Writer]++;
        foreach (string name in state.LeftOut)
        {
            Excluded[name] = Excluded.GetValueOrDefault(name) + 1;
        }

        foreach (int party in state.Omitted)
        {
            _omitted[party]++;
        }

        int[] payers = [.. Enumerable.Range(0, _shares.Length).Where(terms.HasData).Except(state.Omitted)];
        Array.ForEach(payers, party => _shares[party] += 1.0 / payers.Length);
    }

    private Account AccountOf(int party)
    {
        string name = terms.Holders[party].Name;
        double earned = _written[party] * terms.Reward;
        double owes = _shares[party] * terms.Reward;
        bool hasNamedVectors = terms.HasData(party) && !terms.HasPseudonyms;
        return new Account(name, terms.HasData(party), _written[party], earned, owes)
        {
            Excluded = hasNamedVectors ? Excluded.GetValueOrDefault(name) : null,
            Omitted = hasNamedVectors ? _omitted[party] : null,
        };
    }

    /// <summary>One party's totals. Amounts are in the unit of the block reward.</summary>
    internal sealed record Account(string Name, bool HasData, int Written, double Earned, double Owes)
    {
        /// <summary>Blocks whose aggregation rule excluded its vector; null without data or under pseudonyms.</summary>
        public int? Excluded { get; init; }

        /// <summary>Blocks that lack its vector; null without data or under pseudonyms.</summary>
        public int? Omitted { get; init; }
    }
}
