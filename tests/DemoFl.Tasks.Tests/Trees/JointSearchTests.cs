using DemoFl.Sharing.Replicated;

namespace DemoFl.Trees.Tests;

/// <summary>Split finding and leaf weights on secret shares, compared with plaintext search on the same histograms.</summary>
public sealed class JointSearchTests
{
    private const int RowBits = 16,
        Nodes = 4;

    private static readonly JointCandidates Candidates = new([(0, 12, false), (12, 5, true), (17, 3, false), (20, 9, false)]);
    private static readonly JointUnits Units = new(RowBits, Candidates.All.Count);

    /// <summary>Every node's gain is within 0.1 % of the optimum, for both feature types; no split is chosen if none is valid.</summary>
    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 0)]
    [InlineData(3, 2.5)]
    [InlineData(4, 1e9)]
    public async Task Best_OfSharedSums_GainsAsMuchAsTheBest(int seed, double gamma)
    {
        var settings = new TreeSettings
        {
            Gamma = gamma,
            Lambda = 1.5,
            MinChildWeight = 2,
            MinRows = 20,
        };
        var (cells, shares) = Sums(seed);
        var found = await new ThreeLeaders().DoAsync(async p =>
            await new JointSearch(p, Candidates, Units, settings).BestAsync(await SharedAsync(p, shares))
        );
        Assert.Equal(found[0], found[1]);
        Assert.Equal(found[0], found[2]);
        for (int node = 0; node < Nodes; node++)
        {
            double[] gains = [.. Candidates.All.Select(split => GainOf(cells[node], split, settings))];
            if (gains.Max() <= gamma)
            {
                Assert.Null(found[0][node]);
            }
            else
            {
                Assert.InRange(gains[Candidates.All.ToList().IndexOf(found[0][node]!)], 0.999 * gains.Max(), gains.Max());
            }
        }

        Assert.Equal(gamma > 1e6, found[0].All(split => split is null));
    }

    /// <summary>
    /// Promise P4 for a whole level: every message to a leader is masked by a keystream that it lacks. With another key every word differs,
    /// and all differences are distinct.
    /// </summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task View_OfALevelUnderAnotherUnseenKey_IsAnotherInEveryWord(int curious)
    {
        var (_, shares) = Sums(seed: 5);
        byte[][] keys = [.. Enumerable.Range(1, 3).Select(i => Enumerable.Repeat((byte)i, 16).ToArray())],
            others = [.. keys];
        others[(curious + 2) % 3] = [.. Enumerable.Repeat((byte)99, 16)];

        ulong[] one = await ViewAsync(keys);
        ulong[] other = await ViewAsync(others);

        Assert.True(one.Length > 10_000, $"a level is {one.Length} words");
        Assert.Equal(one.Length, other.Length);
        Assert.Equal(one.Length, one.Zip(other, (a, b) => a - b).Where(d => d != 0).Distinct().Count());

        async Task<ulong[]> ViewAsync(byte[][] with)
        {
            var leaders = new ThreeLeaders(with);
            await leaders.DoAsync(async p =>
                await new JointSearch(p, Candidates, Units, new TreeSettings { MinRows = 20 }).BestAsync(await SharedAsync(p, shares))
            );
            return
            [
                .. leaders
                    .Received[curious]
                    .SelectMany(m => Enumerable.Range(0, m.Length / 8).Select(i => BitConverter.ToUInt64(m, 8 * i))),
            ];
        }
    }

    [Fact]
    public async Task Values_OfSharedLeaves_AreTheirQuotients()
    {
        var settings = new TreeSettings { Lambda = 0.5 };
        double[] gradients = [0, 100, -100, 0.25, -3.5, 25_000, -25_000],
            hessians = [1, 50, 20, 3, 1.25, 16_000, 1];
        var first = ThreeLeaders.Split([.. gradients.Select(Gradient)], new Random(1));
        var second = ThreeLeaders.Split([.. hessians.Select(h => (Int192)Units.OfHessian(h))], new Random(2));
        var found = await new ThreeLeaders().DoAsync(async p =>
            await new JointLeaves(p, Units, settings).ValuesAsync(await p.ShareAsync(first[p.Index]), await p.ShareAsync(second[p.Index]))
        );
        Assert.All(gradients.Zip(hessians, found[1]), leaf =>
            Assert.InRange(leaf.Third - Math.Clamp(-leaf.First / (leaf.Second + 0.5), -8, 8), -1e-4, 1e-4)
        );
    }

    private static Int192 Gradient(double value) => (long)Math.Round(value * (1 << Units.GradientBits));

    private static async Task<JointSums> SharedAsync(ReplicatedParty party, Int192[][][] shares) =>
        new(
            await party.ShareAsync(shares[0][party.Index]),
            await party.ShareAsync(shares[1][party.Index]),
            await party.ShareAsync(shares[2][party.Index])
        );

    /// <summary>Consistent histograms: every feature's bins hold the same rows.</summary>
    private static ((double G, double H, int Rows)[][] Cells, Int192[][][] Shares) Sums(int seed)
    {
        var random = new Random(seed);
        var cells = Enumerable.Range(0, Nodes).Select(_ => new (double G, double H, int Rows)[29]).ToArray();
        foreach (var node in cells)
        {
            double lean = random.NextDouble();
            for (int row = 0; row < 400; row++)
            {
                int age = random.Next(11),
                    ward = random.Next(5),
                    flag = random.Next(3),
                    dose = random.Next(9);
                double chance = Math.Clamp((0.08 * age) + (ward == 2 ? 0.2 : 0) - (0.3 * lean), 0.02, 0.98),
                    gradient = random.NextDouble() < chance ? -0.7 : 0.3;
                foreach (int bin in new[] { age, 12 + ward, 17 + flag, 20 + dose })
                {
                    node[bin] = (node[bin].G + gradient, node[bin].H + 0.21, node[bin].Rows + 1);
                }
            }
        }

        var all = cells.SelectMany(c => c).ToArray();
        return (
            cells,
            [
                ThreeLeaders.Split([.. all.Select(c => Gradient(c.G))], random),
                ThreeLeaders.Split([.. all.Select(c => (Int192)Units.OfHessian(c.H))], random),
                ThreeLeaders.Split([.. all.Select(c => (Int192)c.Rows)], random),
            ]
        );
    }

    private static double GainOf((double G, double H, int Rows)[] cells, JointSplit split, TreeSettings settings)
    {
        var (offset, bins, hasLevels) = new[] { (0, 12, false), (12, 5, true), (17, 3, false), (20, 9, false) }[split.Column];
        var column = cells[offset..(offset + bins)];
        bool GoesLeft(int bin)
        {
            if (bin == bins - 1)
            {
                return split.IsMissingLeft;
            }

            // After the single categories comes the candidate that sends all of them right.
            return hasLevels ? bin != split.Part && split.Part < bins - 1 : bin < split.Part;
        }

        var left = column.Where((_, bin) => GoesLeft(bin)).ToArray();
        double g = left.Sum(c => c.G);
        double h = left.Sum(c => c.H);
        int rows = left.Sum(c => c.Rows);
        double all = column.Sum(c => c.G);
        double weight = column.Sum(c => c.H);
        int count = column.Sum(c => c.Rows);
        return
            rows < settings.MinRows
            || count - rows < settings.MinRows
            || h < settings.MinChildWeight
            || weight - h < settings.MinChildWeight
            ? double.NegativeInfinity
            : (g * g / (h + settings.Lambda))
                + ((all - g) * (all - g) / (weight - h + settings.Lambda))
                - (all * all / (weight + settings.Lambda));
    }
}
