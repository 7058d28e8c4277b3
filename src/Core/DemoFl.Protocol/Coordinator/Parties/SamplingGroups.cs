namespace DemoFl.Protocol;

/// <summary>
/// Samples fixed groups of at least k parties, so that no combination of sums separates a group's parties (batch partitioning; So et al.,
/// "Securing Secure Aggregation", 2021).
/// </summary>
internal static class SamplingGroups
{
    /// <summary>Gives every eligible party a group. Fewer than k newcomers join the smallest one.</summary>
    public static PartyRecord Assign(PartyRecord record, IReadOnlyList<Member> eligible, CoordinatorRules rules)
    {
        var groupOf = record.Parties.Where(party => party.Group > 0).ToDictionary(party => party.Node, party => party.Group);
        Member[] newcomers = [.. eligible.Where(member => !groupOf.ContainsKey(member.Node))];
        var sizes = groupOf.Values.CountBy(group => group).ToArray();
        int added = newcomers.Length / rules.KMin;
        var shuffled = new SplitMix64(rules.Training.Seed).Draw(newcomers, newcomers.Length);
        foreach (var (index, member) in shuffled.Index())
        {
            groupOf[member.Node] = added > 0 ? sizes.Length + 1 + (index % added) : sizes.MinBy(size => size.Value).Key;
        }

        var all = record.Including(newcomers.Select(member => new RecordedParty(member.Node, member.Name))).Parties;
        return record with { Parties = new(all.Select(party => party with { Group = groupOf.GetValueOrDefault(party.Node) })) };
    }

    /// <summary>Draws the job's fraction of the groups, by their parties' mean weights, and more if those cannot reach k.</summary>
    /// <param name="record">Has a group for every eligible party.</param>
    /// <param name="draw">The round's draw.</param>
    /// <param name="question">Has the weights, if any.</param>
    /// <param name="rules">The run's rules.</param>
    public static List<Member> Draw(PartyRecord record, PartyDraw draw, Question question, CoordinatorRules rules)
    {
        var groupOf = record.Parties.ToDictionary(party => party.Node, party => party.Group);
        var byGroup = draw.Eligible.GroupBy(member => groupOf[member.Node]);
        Member[][] groups = [.. byGroup.Select(members => members.ToArray())];
        double WeightOf(Member[] group) => group.Average(member => question.Weights.GetValueOrDefault(member.Node, 1));
        var shuffled = question.Weights.IsEmpty
            ? draw.Randomness.Draw(groups, groups.Length)
            : draw.Randomness.Draw(groups, groups.Length, WeightOf);

        // Rounding at random keeps the mean share at the job's fraction.
        double uniform = draw.Randomness.Below(int.MaxValue) / (double)int.MaxValue;
        int wanted = (int)((groups.Length * rules.Fraction) + uniform);

        // A group of k with a party that never answers has no sum on its own, so each failed attempt adds a group.
        wanted = Math.Max(1, wanted) + draw.FailedAttempts;
        long room = Math.Min(rules.Encoding.MostParties, RoundSpec.MaxParticipants);
        List<Member> sample = [];
        foreach (var (index, group) in shuffled.Index())
        {
            bool isEnough = index >= wanted && sample.Count(member => !draw.Objects(member)) >= rules.KMin;
            bool isFull = sample.Count >= rules.KMin && sample.Count + group.Length > room;
            if (isEnough || isFull)
            {
                break;
            }

            sample.AddRange(group.Take((int)room - sample.Count));
        }

        return sample;
    }
}
