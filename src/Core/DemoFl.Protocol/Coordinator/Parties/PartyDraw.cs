namespace DemoFl.Protocol;

/// <summary>The inputs from which one round's parties are sampled.</summary>
/// <param name="Randomness">Seeded by the job and the round.</param>
/// <param name="Eligible">The parties that can take part now, by name.</param>
/// <param name="Objects">Whether a party's owner objects to the leaders.</param>
/// <param name="FailedAttempts">The aborted rounds since the last commit.</param>
internal sealed record PartyDraw(SplitMix64 Randomness, IReadOnlyList<Member> Eligible, Func<Member, bool> Objects, int FailedAttempts)
{
    /// <summary>Draws again without the owners that object to the leaders, if the sample could not reach k_min with them.</summary>
    public Member[] Individually(Question question, CoordinatorRules rules)
    {
        var sample = Drawn(question, Eligible, question.PartiesOf(Eligible.Count, rules));
        if (sample.Count(m => !Objects(m)) >= rules.KMin)
        {
            return sample;
        }

        Member[] willing = [.. Eligible.Where(m => !Objects(m))];
        return willing.Length < rules.KMin ? sample : Drawn(question, willing, Math.Min(sample.Length, willing.Length));
    }

    private Member[] Drawn(Question question, IReadOnlyList<Member> from, int count)
    {
        int[] positions = RoundDraws.Sample(Randomness, question, from.Count, count, position => from[position].Node);
        return Array.ConvertAll(positions, position => from[position]);
    }
}
