using System.Collections.Immutable;

namespace DemoFl.Simulation;

/// <summary>A network outage, after which each node finds its way back within a few seconds.</summary>
/// <param name="Begins">In the simulation's time.</param>
/// <param name="Length">How long it lasts.</param>
/// <param name="Node">The index of the site that is partitioned; null for all sites.</param>
/// <param name="RestartsServer">Whether the server also loses its memory.</param>
internal sealed record Outage(TimeSpan Begins, TimeSpan Length, int? Node, bool RestartsServer);

/// <summary>A consortium whose sites train for about half an hour a round, and whose network fails for up to three hours.</summary>
internal sealed record OutagePlan(ImmutableArray<Outage> Outages)
{
    private const double ShortestOutageSeconds = 5,
        LongestOutageSeconds = 3 * 3600;
    private static readonly TimeSpan RoundTime = TimeSpan.FromMinutes(30);

    /// <summary>Three to six sites with the product's defaults, and one outage for every two rounds.</summary>
    /// <param name="seed">Decides the sites and the outages.</param>
    /// <param name="rounds">The job's rounds.</param>
    /// <param name="isPatient">False for nodes that keep no training and a fixed deadline of one hour.</param>
    public static Scenario ScenarioOf(ulong seed, int rounds, bool isPatient)
    {
        var draw = Randomness.For(seed, "outages");
        int sites = draw.Between(3, 6);
        var rules = ScenarioDraw.WithAnyLeaders(seed).Rules with
        {
            Leaders = 3,
            Election = ElectionMode.First,
            ElectionWindow = TimeSpan.FromMilliseconds(500),
            KeyDeadline = TimeSpan.FromSeconds(30),
            MinimumNodes = sites,
            Fraction = 1,
            KMin = 3,
            Layout = Layout.Masked,
            UploadDeadline = isPatient ? TimeSpan.FromSeconds(120) : 2 * RoundTime,
            CloseDeadline = TimeSpan.FromSeconds(30),
            DeadlineCap = isPatient ? TimeSpan.FromHours(6) : null,
            Rounds = rounds,
            MaxConsecutiveAborts = 20,
            Standardize = false,
            Options = null,
            Care = LeaderCare.Default,
        };
        var plan = new OutagePlan([.. Enumerable.Range(0, rounds / 2).Select(_ => Draw())]);
        return new Scenario(seed, sites, 1, 0, rules, [.. Enumerable.Repeat(Habit.Diligent, sites)], Swarm.None)
        {
            Outages = plan,
            KeepsTraining = isPatient,
            Locks = new LockPlan(),
        };

        Outage Draw()
        {
            int begins = draw.Between(10, rounds * (int)RoundTime.TotalSeconds);

            // Lengths are uniform in their logarithm.
            double exponent = draw.Between(0, 100) / 100.0;
            double length = ShortestOutageSeconds * Math.Pow(LongestOutageSeconds / ShortestOutageSeconds, exponent);
            int? node = draw.OneIn(2) ? draw.Below(sites) : null;
            return new Outage(TimeSpan.FromSeconds(begins), TimeSpan.FromSeconds(length), node, RestartsServer: draw.OneIn(3));
        }
    }

    /// <summary>A site's time for one training: 27 to 30 minutes.</summary>
    public static TimeSpan TrainingTime(Resident site) => RoundTime * (1 - (site.Index * 0.02));

    public void Schedule(Federation federation)
    {
        foreach (var outage in Outages)
        {
            federation.Events.At(outage.Begins, () =>
            {
                foreach (var site in federation.Population.Residents.Where(r => outage.Node is null || outage.Node == r.Index))
                {
                    site.PartitionedUntil = new[] { site.PartitionedUntil, outage.Begins + outage.Length }.Max();
                    federation.Population.Disconnect(site);
                }

                if (outage is { Node: null, RestartsServer: true } && federation.Server.IsUp)
                {
                    federation.Troubles.CoordinatorDown();
                }
            });
        }
    }
}
