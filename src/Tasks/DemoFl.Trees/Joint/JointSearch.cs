using DemoFl.Sharing.Replicated;

namespace DemoFl.Trees;

/// <summary>
/// Split finding by three-party computation (<see cref="ReplicatedParty"/>). Leaders learn only each node's best split. All nodes of a
/// level are batched, because latency dominates.
/// </summary>
/// <remarks>
/// Up to a per-node constant, the gain is D^2 / (hL hR K), where D = GL K - G hL, hL = HL + lambda, hR = HR + lambda and K = hL + hR. This
/// form avoids catastrophic cancellation. Fractions are compared exactly by cross-multiplication. Candidates are obliviously shuffled
/// first, so comparison results leak nothing and can be revealed.
/// </remarks>
/// <param name="party">This leader.</param>
/// <param name="candidates">Split candidates.</param>
/// <param name="units">Fixed-point scales of the sums.</param>
/// <param name="settings">Regularisation and split constraints.</param>
internal sealed class JointSearch(ReplicatedParty party, JointCandidates candidates, JointUnits units, TreeSettings settings)
{
    /// <summary>
    /// Group size per tournament stage. A stage costs about a dozen messages, and comparisons quadratic in the group size. The first stage
    /// has the most candidates, so it uses the smallest groups.
    /// </summary>
    private static readonly int[] GroupSizes = [3, 4, 8];

    /// <summary>Group size of later stages, and of any stage with at most this many candidates.</summary>
    private const int LastGroup = 20;

    private readonly long _lambda = units.OfHessian(settings.Lambda);

    private int ValidityBit => units.TagBits - 1;

    /// <summary>The best split of each node; null if none is valid and has enough gain.</summary>
    public async Task<JointSplit?[]> BestAsync(JointSums sums)
    {
        var totals = sums.Each(candidates.Totals);
        var lefts = sums.Each(candidates.Lefts);
        var all = totals.Each(candidates.Repeat);
        var (worth, weight, counts) = await ValueAsync(totals, lefts, all);

        // A tag is the candidate index below a validity bit. Invalid candidates score zero, so only the first of them can win.
        int nodes = totals.Rows.Count;
        int size = candidates.All.Count;
        var indices = Enumerable.Range(0, nodes * size).Select(i => (Int192)(i % size));
        var tags = party.Known([.. indices]) + (counts << ValidityBit);
        var validWorth = await party.MultiplyAsync(worth, counts);
        var shuffled = await party.ShuffleAsync([validWorth, weight, tags], size);
        long[] winners = await WinnersAsync(shuffled, nodes);
        return Array.ConvertAll(winners, TaggedCandidate);
    }

    private JointSplit? TaggedCandidate(long tag)
    {
        bool isValid = tag >> ValidityBit != 0;
        long index = tag & ((1L << ValidityBit) - 1);
        return isValid ? candidates.All[(int)index] : null;
    }

    /// <summary>Per candidate: D^2, hL hR, and 1 if it meets the constraints and has enough gain.</summary>
    private async Task<(SharedNumbers Worth, SharedNumbers Weight, SharedNumbers Counts)> ValueAsync(
        JointSums totals,
        JointSums lefts,
        JointSums all
    )
    {
        var left = party.Plus(lefts.Hessians, _lambda);
        var right = party.Plus(all.Hessians - lefts.Hessians, _lambda);
        var whole = party.Plus(totals.Hessians, _lambda);
        var both = party.Plus(totals.Hessians, 2 * _lambda);
        var first = Parted(
            await party.ShareAsync([
                .. Less(ReplicatedParty.Product(lefts.Gradients, left + right), ReplicatedParty.Product(all.Gradients, left)),
                .. ReplicatedParty.Product(left, right),
                .. ReplicatedParty.Product(totals.Gradients, totals.Gradients),
                .. ReplicatedParty.Product(whole, both),
            ]),
            left.Count,
            left.Count,
            whole.Count,
            whole.Count
        );

        // Per-node penalty: lambda G^2 + gamma K (K - lambda).
        var penalty = Repeat((first[2] * _lambda) + (first[3] * units.OfGain(settings.Gamma)));
        var second = Parted(
            await party.ShareAsync([.. ReplicatedParty.Product(first[0], first[0]), .. ReplicatedParty.Product(first[1], penalty)]),
            left.Count,
            left.Count
        );
        var gain = party.Plus(await party.MultiplyAsync(second[0], Repeat(whole)) - second[1], -1);

        // Clamp the thresholds to the largest possible sums; this does not change the outcome.
        long weight = Math.Min(units.OfHessian(settings.MinChildWeight), units.MostHessians),
            count = Math.Min(settings.MinRows, units.MostRows);
        int weights = Signs.WidthFor(units.MostHessians);
        int numbers = Signs.WidthFor(units.MostRows);
        var rest = all - lefts;
        var spareLeftWeight = party.Plus(lefts.Hessians, -weight);
        var spareRightWeight = party.Plus(rest.Hessians, -weight);
        var spareLeftRows = party.Plus(lefts.Rows, -count);

        // A category needs MinRows rows of its own. Otherwise a split could name a rare one together with missing values.
        var rightRows = candidates.WithoutMissingCategories(rest.Rows);
        var spareRightRows = party.Plus(rightRows, -count);
        var below = await Signs.OfAsync(
            party,
            (gain, Signs.Wide),
            (spareLeftWeight, weights),
            (spareRightWeight, weights),
            (spareLeftRows, numbers),
            (spareRightRows, numbers)
        );
        var holds = below.Select(party.Not).ToArray();
        int words = holds[0].Own.Length;
        var two = await party.AndAsync(SharedBits.Joined(holds[1], holds[2]), SharedBits.Joined(holds[3], holds[4]));
        var counts = await party.AndAsync(await party.AndAsync(two[..words], two[words..]), holds[0]);
        return (second[0], first[1], await party.NumbersAsync(counts, left.Count));
    }

    /// <summary>Runs the tournament until each node has one candidate, and reveals its tag.</summary>
    private async Task<long[]> WinnersAsync(SharedNumbers[] rows, int nodes)
    {
        for (int size = rows[0].Count / nodes, stage = 0; size > 1; stage++)
        {
            var groups = GroupsOf(nodes, size, size <= LastGroup || stage >= GroupSizes.Length ? LastGroup : GroupSizes[stage]).ToArray();
            var pairs = groups.SelectMany(PairsOf).ToArray();
            int[] one = [.. pairs.Select(p => p.One)],
                other = [.. pairs.Select(p => p.Other)];
            var worth = rows[0];
            var weight = rows[1];
            var tags = rows[2];
            var oneCrossed = ReplicatedParty.Product(worth.At(one), weight.At(other));
            var otherCrossed = ReplicatedParty.Product(worth.At(other), weight.At(one));
            var difference = await party.ShareAsync(Less(oneCrossed, otherCrossed));

            // Break ties by the lower index, because revealed ties would leak how many scores are equal.
            var lead = (difference << (units.TagBits + 1)) + tags.At(other) - tags.At(one);
            var hasLost = await RevealedBits.OfSignsAsync(party, lead, Signs.Wide);
            int[] wins = new int[rows[0].Count];
            for (int i = 0; i < pairs.Length; i++)
            {
                wins[hasLost[i] ? other[i] : one[i]]++;
            }

            var members = groups.Select(group => Enumerable.Range(group.From, group.Count));
            int[] left = [.. members.Select(group => group.MaxBy(i => wins[i]))];
            rows = [.. rows.Select(r => r.At(left))];
            size = left.Length / nodes;
        }

        return [.. (await party.OpenAsync(rows[2])).Select(tag => (long)tag.Low)];
    }

    private static IEnumerable<(int From, int Count)> GroupsOf(int nodes, int size, int most)
    {
        for (int node = 0; node < nodes; node++)
        {
            for (int first = 0; first < size; first += most)
            {
                yield return ((node * size) + first, Math.Min(most, size - first));
            }
        }
    }

    private static IEnumerable<(int One, int Other)> PairsOf((int From, int Count) group)
    {
        int end = group.From + group.Count;
        for (int one = group.From; one < end; one++)
        {
            for (int other = one + 1; other < end; other++)
            {
                yield return (one, other);
            }
        }
    }

    private static Int192[] Less(Int192[] shares, Int192[] others)
    {
        for (int i = 0; i < shares.Length; i++)
        {
            shares[i] -= others[i];
        }

        return shares;
    }

    private SharedNumbers Repeat(SharedNumbers totals) => new(candidates.Repeat(totals.Own), candidates.Repeat(totals.Next));

    private static SharedNumbers[] Parted(SharedNumbers all, params int[] lengths)
    {
        var parts = new SharedNumbers[lengths.Length];
        int at = 0;
        for (int i = 0; i < lengths.Length; i++)
        {
            var range = at..(at + lengths[i]);
            parts[i] = new SharedNumbers(all.Own[range], all.Next[range]);
            at += lengths[i];
        }

        return parts;
    }
}
