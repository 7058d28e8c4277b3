namespace DemoFl.Protocol.Tests.Coordinator;

/// <summary>Deadlines that follow progress and earlier rounds, up to a cap.</summary>
public sealed class PatienceTests
{
    private static readonly TimeSpan Cap = TimeSpan.FromHours(6);
    private static readonly TimeSpan Step = TimeSpan.FromMinutes(40);
    private static readonly CoordinatorRules Fixed = Some.Rules(minimumNodes: 5, rounds: 5);
    private static readonly CoordinatorRules Patient = Fixed with { DeadlineCap = Cap };

    private readonly CoordinatorUnderTest _server = new(Patient);

    [Fact]
    public void Uploading_PartiesTrain_AreWaitedForUpToTheCapInTheRequest()
    {
        _server.ToUploading(5);
        _server.Upload(0);

        Assert.Equal((Cap, Cap), (_server.Spec.UploadDeadline, _server.Machine.NextDeadline));
        Assert.True(IsAborted(_server.PassDeadline()));
    }

    [Fact]
    public void Uploading_KMinHaveDelivered_StragglersGetFourTimesAsLong()
    {
        _server.ToUploading(5);
        _server.Wait(Step);
        UploadThree();

        Assert.Equal(4 * Step, _server.Machine.NextDeadline);
        Assert.Equal(3, _server.PassDeadline().Messages<ServerMessage.HoldingsAsked>().First().Uploaded.Count);
    }

    [Fact]
    public void Uploading_QuickQuorumAfterALongRound_StragglersGetAMultipleOfThatRound()
    {
        _server.ToUploading(5);
        _server.Wait(Step);
        _server.CommitOpenRound();
        UploadThree();

        Assert.Equal(Step + (4 * Step), _server.Machine.NextDeadline);
    }

    [Fact]
    public void Uploading_StragglersTransferAdvances_IsWaitedForButNotBeyondTheCap()
    {
        _server.ToUploading(5);
        UploadThree();
        Assert.Equal(Fixed.UploadDeadline, _server.Machine.NextDeadline);

        _server.Wait(TimeSpan.FromSeconds(100));
        Advance(4);
        Assert.Equal(_server.Now + Fixed.UploadDeadline, _server.Machine.NextDeadline);

        _server.Wait(Cap - TimeSpan.FromSeconds(101));
        Advance(4);
        Assert.Equal(Cap, _server.Machine.NextDeadline);
    }

    [Fact]
    public void Uploading_TooManyWaitForALeader_EndsAfterTheUploadDeadlineOfSilence()
    {
        _server.ToUploading(5);
        _server.Wait(Step);
        Array.ForEach([2, 3, 4], party => _server.Say(party, new NodeMessage.HolderSilent(_server.Spec.Round, new Slot(0))));
        Assert.Equal(Step + Fixed.UploadDeadline, _server.Machine.NextDeadline);

        _server.Upload(4);

        Assert.Equal(Cap, _server.Machine.NextDeadline);
    }

    [Fact]
    public void Uploading_KMinOutOfReach_AbortsSoonAndCallsNobodyLate()
    {
        _server.ToUploading(5);
        _server.Wait(Step);
        Array.ForEach([2, 3, 4], party => _server.Say(party, new NodeMessage.Declined(_server.Spec.Round, "no")));
        Assert.Equal(Step + TimeSpan.FromSeconds(5), _server.Machine.NextDeadline);

        var effects = _server.PassDeadline();

        Assert.True(IsAborted(effects));
        Assert.All(Events<CoordinatorEvent.Dropped>(effects), dropped => Assert.Equal(OutCause.Declined, dropped.Cause));
        Assert.Empty(Events<CoordinatorEvent.ElectionStarted>(effects));
    }

    [Fact]
    public void Uploading_RequiredPartyKeepsReconnecting_NeverEndsTheRun()
    {
        var server = new CoordinatorUnderTest(Patient with { KMin = 5, MaxConsecutiveAborts = 1 });
        server.ToUploading(5);
        server.Depart(4);

        var aborted = Assert.Single(Events<CoordinatorEvent.Aborted>(server.PassDeadline()));

        Assert.EndsWith("too many parties left", aborted.Reason, StringComparison.Ordinal);
        Assert.NotEqual(CoordinatorPhase.Finished, server.Machine.Phase);
    }

    [Fact]
    public void Uploading_WithNoise_EndsEarlyOnlyForDeclines()
    {
        var server = new CoordinatorUnderTest(Patient with { KMin = 5, Noise = new NoiseTerms(1, 100, 1, PrivacyUnit.Record) });
        server.ToUploading(5);

        server.Depart(4);
        Assert.Equal(Cap, server.Machine.NextDeadline);
        server.Say(3, new NodeMessage.Declined(server.Spec.Round, "no"));
        Assert.Equal(TimeSpan.FromSeconds(5), server.Machine.NextDeadline);
    }

    [Fact]
    public void Uploading_RequiredTrainerHangs_IsNamedAndEndsTheRunAfterThreeCaps()
    {
        var server = new CoordinatorUnderTest(
            Some.Rules(minimumNodes: 3, rounds: 5) with
            {
                DeadlineCap = Cap,
                Layout = Layout.Plain,
                MaxConsecutiveAborts = 20,
            }
        );
        Array.ForEach([0, 1, 2], node => server.Arrive(node));
        var warnings = new List<string>();
        for (int round = 0; round < 3; round++)
        {
            server.Wait(TimeSpan.FromSeconds(4));
            Array.ForEach([0, 1], party => server.Upload(party));
            warnings.AddRange(round > 0 ? Events<CoordinatorEvent.Warning>(server.PassDeadline()).Select(warning => warning.Reason) : []);
            Assert.True(IsAborted(server.PassDeadline()));
        }

        Assert.Equal(2, warnings.Count(warning => warning.Contains("waits for node-02 until", StringComparison.Ordinal)));
        Assert.Equal(CoordinatorPhase.Finished, server.Machine.Phase);
    }

    [Fact]
    public void Releasing_SumAdvances_IsWaitedFor()
    {
        _server.ToReleasing(5);
        _server.Wait(TimeSpan.FromSeconds(20));

        Advance(4);
        Assert.Equal(Fixed.CloseDeadline, _server.Machine.NextDeadline);
        Advance(0);
        Assert.Equal(_server.Now + Fixed.CloseDeadline, _server.Machine.NextDeadline);
    }

    [Fact]
    public void FixedDeadlines_ProgressDeclinesAndDepartures_ChangeNothing()
    {
        var server = new CoordinatorUnderTest(Fixed);
        server.ToUploading(5);
        server.Wait(TimeSpan.FromSeconds(100));
        server.Step(new CoordinatorInput.TransferAdvanced(Some.Node(0), server.Spec.Round));
        server.Depart(4);
        Assert.Equal((Fixed.UploadDeadline, Fixed.UploadDeadline), (server.Spec.UploadDeadline, server.Machine.NextDeadline));

        CommitWithFour(server);
        Assert.Equal(new Round(2), server.Spec.Round);

        Array.ForEach([2, 3], party => server.Say(party, new NodeMessage.Declined(server.Spec.Round, "no")));
        Assert.Equal(server.Now + Fixed.UploadDeadline, server.Machine.NextDeadline);
    }

    [Theory]
    [InlineData(true, 5)]
    [InlineData(false, 4)]
    public void Opening_PartyOfTheLastRoundIsAway_WaitsForAQuarterOfARound(bool returns, int parties)
    {
        _server.ToUploading(5);
        _server.Wait(Step);
        _server.Depart(4);

        var waiting = Assert.Single(Events<CoordinatorEvent.WaitingForParties>(CommitWithFour(_server)));
        Assert.Equal((Some.Node(4), Step / 4), (Assert.Single(waiting.Missing), waiting.AtMost));
        Assert.Equal(Step + (Step / 4), _server.Machine.NextDeadline);
        if (returns)
        {
            _server.Arrive(4);
            _server.Keyed(4);
        }
        else
        {
            _server.PassDeadline();
        }

        Assert.Equal((new Round(2), parties), (_server.Spec.Round, _server.Parties.Length));
    }

    [Fact]
    public void Opening_AnotherPartyKeepsReconnecting_DoesNotProlongTheWait()
    {
        _server.ToUploading(5);
        _server.Wait(Step);
        _server.Depart(4);
        CommitWithFour(_server);

        _server.Wait(Step / 8);
        _server.Arrive(3);
        _server.Keyed(3);
        _server.PassDeadline();

        Assert.Equal((new Round(2), Step + (Step / 4)), (_server.Spec.Round, _server.Now));
    }

    [Fact]
    public void Opening_AfterARestart_WaitsForAQuarterOfTheTrainingThatNodesReport()
    {
        var server = new CoordinatorUnderTest(Patient, new Standing(new Term(3), new Round(4), 2, Some.Hash("model"), 0.5));
        server.Wait(TimeSpan.FromHours(3));
        server.Step(new CoordinatorInput.NodeArrived(Some.Node(0), "node-00", Some.Incarnation(0), true) { TrainingTime = Step });
        Array.ForEach([1, 2], node => server.Arrive(node));
        Array.ForEach([0, 1], node => server.Recommend(node));
        Array.ForEach([0, 1], node => server.Offer(node));
        Array.ForEach([0, 1, 2], node => server.Keyed(node));

        Assert.Equal((CoordinatorPhase.Regrouping, server.Now + (Step / 4)), (server.Machine.Phase, server.Machine.NextDeadline));

        Array.ForEach([3, 4], node => server.Arrive(node));
        Array.ForEach([3, 4], node => server.Keyed(node));
        Assert.Equal(5, server.Parties.Length);
    }

    private static List<CoordinatorEffect> CommitWithFour(CoordinatorUnderTest server)
    {
        int[] parties = [0, 1, 2, 3];
        Array.ForEach(parties, party => server.Upload(party));
        Array.ForEach(server.Holders, leader => server.Hold(leader, parties));
        Array.ForEach(server.Holders, leader => server.Digests(leader, parties));
        server.ClosingPrepared();
        server.SumAll();
        return server.CommitDone();
    }

    private static IEnumerable<T> Events<T>(List<CoordinatorEffect> effects) =>
        effects.OfType<CoordinatorEffect.Report>().Select(report => report.Event).OfType<T>();

    private static bool IsAborted(List<CoordinatorEffect> effects) => Events<CoordinatorEvent.Aborted>(effects).Any();

    private void UploadThree() => Array.ForEach([0, 1, 2], party => _server.Upload(party));

    private void Advance(int node) => _server.Step(new CoordinatorInput.TransferAdvanced(Some.Node(node), _server.Spec.Round));
}
