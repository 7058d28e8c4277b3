namespace DemoFl.Simulation.Tests;

/// <summary>Promise P11, and the oracle that checks it.</summary>
[Slow]
public class WholeRunTests
{
    [Theory]
    [InlineData("abcd abc", "d")]
    [InlineData("abc abd", "cd")]
    [InlineData("abcdef abc", "")]
    [InlineData("abc cde", "")]
    [InlineData("abc abd acd bcd", "abcd")]
    public void Isolates_Sums_FindsThePartiesOfCombinationsBelowK(string sums, string expected)
    {
        var view = new RunView();
        foreach (string sum in sums.Split(' '))
        {
            view.Add([.. sum.Select(IdOf)]);
        }

        Assert.Equal(expected, string.Concat("abcdef".Where(party => view.Isolates(IdOf(party), k: 3))));

        static NodeId IdOf(char party) => new(Hash256.Of([(byte)party]));
    }

    [Theory]
    [InlineData(PartyLossPolicy.Wait)]
    [InlineData(PartyLossPolicy.Continue)]
    internal void Run_Newcomer_IsIsolatedInSilenceOnlyWithoutThePolicy(PartyLossPolicy policy)
    {
        var calm = Scenarios.Calm(nodes: 4);
        var rules = calm.Rules with { MinimumNodes = 3, Rounds = 12 };

        AssertNeedsPolicy(calm with { Rules = rules, LateJoiners = 1, Parties = new PartyPlan(policy) });
    }

    [Fact]
    public void Run_Sampling_IsolatesPartiesOnlyWithoutGroups()
    {
        var calm = Scenarios.Calm(nodes: 7);
        var plan = new PartyPlan(PartyLossPolicy.Continue) { IsFaultless = true };

        AssertNeedsPolicy(calm with { Rules = calm.Rules with { Fraction = 0.5, Rounds = 10 }, Parties = plan });
    }

    [Theory]
    [InlineData(true, "a party was absent for longer than party-deadline (node-03)")]
    [InlineData(false, "12 rounds committed")]
    public void Wait_PartyKilled_SpendsNoAbortAndEndsOnlyAtTheDeadline(bool forGood, string reason)
    {
        var calm = Scenarios.Calm(nodes: 4);
        var rules = calm.Rules with
        {
            OnPartyLost = PartyLossPolicy.Wait,
            PartyDeadline = TimeSpan.FromSeconds(20),
            Candidates = new ValueList<string>(["node-00", "node-01", "node-02"]),
            MaxConsecutiveAborts = 1,
            Rounds = 12,
        };
        var federation = new Federation(calm with { Rules = rules, Parties = new PartyPlan(PartyLossPolicy.Wait) });
        for (int tenths = 30; tenths < 200; tenths += 3)
        {
            federation.Events.At(TimeSpan.FromSeconds(tenths / 10.0), () => federation.Population.Kill(process: 3, forGood));
        }

        Assert.StartsWith(reason, federation.Run().Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Wait_RestartDuringTheRollCall_LeavesNobodyOut(bool ofServer)
    {
        var federation = Waiting(nodes: 6);
        federation.Events.At(TimeSpan.Zero, Strike);

        var rounds = federation.Run().Reports.OfType<CoordinatorEvent.Committed>();

        Assert.Equal([6, 6, 6], rounds.Select(round => round.Intersection));

        void Strike()
        {
            if (federation.Server.Machine.Phase != CoordinatorPhase.InRound)
            {
                federation.Events.After(TimeSpan.FromMilliseconds(1), Strike);
                return;
            }

            federation.Population.Residents[5].PartitionedUntil = TimeSpan.FromSeconds(8);
            federation.Population.Kill(process: 5, forGood: false);
            if (ofServer)
            {
                federation.Server.Crash();
                federation.Server.Restart();
            }
        }
    }

    /// <summary>A service resumes a job once the parties of its last turn are back, or after a few seconds.</summary>
    [Theory]
    [InlineData(PartyLossPolicy.Wait, 1.0)]
    [InlineData(PartyLossPolicy.Continue, 0.5)]
    internal void Turn_ResumedWithFewerParties_NeitherFixesNorSamplesThemIndividually(PartyLossPolicy policy, double fraction)
    {
        var calm = Scenarios.Calm(nodes: 6);
        var rules = calm.Rules with
        {
            OnPartyLost = policy,
            Fraction = fraction,
            GathersOnResume = true,
            PreviousParties = 5,
            GatheringPatience = TimeSpan.FromSeconds(8),
        };
        var federation = new Federation(calm with { Rules = rules, Parties = new PartyPlan(policy) });
        federation.Population.Residents[5].PartitionedUntil = TimeSpan.FromSeconds(15);

        var reports = federation.Run().Reports;

        Assert.All(reports.OfType<CoordinatorEvent.Committed>(), round => Assert.Equal(fraction < 1 ? 5 : 6, round.Intersection));
        Assert.DoesNotContain(reports, report => report is CoordinatorEvent.Warning { Diagnostic.Code: "sampling-exposes" });
    }

    [Fact]
    public void Wait_PartyCrashesInEveryRound_EndsAtTheDeadline()
    {
        var federation = Waiting(nodes: 4);
        var struck = new Round(1);
        federation.Events.At(TimeSpan.Zero, Strike);

        var failure = Assert.Throws<InvariantException>(federation.Run);

        Assert.StartsWith("L4: the run failed: a party was absent for longer", failure.Message, StringComparison.Ordinal);

        void Strike()
        {
            if (federation.Server.Machine.Round > struck)
            {
                struck = federation.Server.Machine.Round;
                federation.Population.Kill(process: 3, forGood: false);
            }

            federation.Events.After(TimeSpan.FromMilliseconds(5), Strike);
        }
    }

    private static Federation Waiting(int nodes)
    {
        var calm = Scenarios.Calm(nodes);
        var rules = calm.Rules with { OnPartyLost = PartyLossPolicy.Wait, PartyDeadline = TimeSpan.FromSeconds(20) };
        return new Federation(calm with { Rules = rules, Parties = new PartyPlan(PartyLossPolicy.Wait) });
    }

    private static void AssertNeedsPolicy(Scenario exempt)
    {
        Assert.StartsWith("P11: the run's sums isolate", Simulations.Run(exempt).Violation?.Message, StringComparison.Ordinal);
        Assert.True((exempt with { Rules = exempt.Rules with { OnPartyLost = exempt.Parties!.Policy } }).Ran().Succeeded);
    }
}
