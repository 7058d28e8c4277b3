using DemoFl.Diagnostics;

namespace DemoFl.Node.Tests.Federations;

/// <summary>Parties that fail, are slow or are not drawn: the round goes on without them or aborts (DESIGN section 7).</summary>
[Slow]
public sealed class TrainerFaultTests
{
    [Fact]
    public async Task Run_TrainerThrows_CommitsWithoutThePartyAndTellsNobodyItsWords()
    {
        await using var federation = await Federation.StartAsync(Rules.Of(nodes: 4, rounds: 2));
        federation.JoinAll(3);
        var broken = federation.Join("broken", new StubTrainer((_, _, _) => throw new InvalidDataException("patient 17 has no blood pressure")));

        await federation.CompleteAsync();

        Assert.Equal(3, (await federation.Events.WhenAsync<CoordinatorEvent.Committed>()).Intersection);
        var refused = await federation.Events.WhenAsync<CoordinatorEvent.Refused>();
        Assert.Equal((broken.Id, "making the update failed with an unexpected error"), (refused.Node, refused.Reason));
        await federation.Log.WhenAsync<LogLine>(l => l.Category.StartsWith("DemoFl.Node", StringComparison.Ordinal) && l.Text.Contains("patient 17", StringComparison.Ordinal));
        Assert.DoesNotContain(federation.Log.All, l => l.Category.StartsWith("DemoFl.Relay", StringComparison.Ordinal) && l.Text.Contains("patient", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Run_TrainerThrowsInAHost_IsTheOwnersDiagnosticAndNotLoggedTwice()
    {
        var sink = new DiagnosticSink(_ => { });
        DiagnosticSink.Current = sink;
        await using var federation = await Federation.StartAsync(Rules.Of(nodes: 4, rounds: 1));
        federation.JoinAll(3);
        federation.Join("broken", new StubTrainer((_, _, _) => throw new InvalidDataException("ward.csv:\n  line 17 is short")));

        var refused = await federation.Events.WhenAsync<CoordinatorEvent.Refused>();
        var failure = Assert.Single(sink.All, diagnostic => diagnostic.Is(NodeCodes.AnswerFailed));
        await federation.CompleteAsync();

        Assert.Equal(("broken", DiagnosticAudience.Owner), (failure.Subject, failure.Audience));
        Assert.Equal($"broken: making the update of round {refused.Round} failed: ward.csv: line 17 is short.", failure.Text);
        Assert.DoesNotContain("ward.csv", refused.Reason, StringComparison.Ordinal);
        Assert.DoesNotContain(federation.Log.All, l => l.Text.Contains($"round {refused.Round} failed: ward", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Run_TableDoesNotFitInARound_TellsTheColumnAndNothingOfTheFile()
    {
        var misfits = new Tables.MisfitList();
        misfits.Add(Tables.MisfitKind.NoLevel, new Tables.SchemaField("ecog", Tables.FieldType.Category) { Levels = ["0"] }, "3", line: 7);
        var failure = Assert.Throws<Tables.MisfitException>(() => misfits.RequireNone("ward.csv"));
        await using var federation = await Federation.StartAsync(Rules.Of(nodes: 4, rounds: 1));
        federation.JoinAll(3);
        federation.Join("broken", new StubTrainer((_, _, _) => throw failure));

        await federation.CompleteAsync();

        Assert.Equal(
            "its table does not fit the schema: the column 'ecog' has a category that the schema lacks; "
                + "its owner can see the details with `demofl data check`",
            (await federation.Events.WhenAsync<CoordinatorEvent.Refused>()).Reason);
    }

    [Theory]
    [InlineData(Layout.Masked)]
    [InlineData(Layout.Rotating)]
    [InlineData(Layout.Plain)]
    internal async Task Run_UpdateIsNotANumber_CommitsWithoutThePartyAndSaysWhy(Layout layout)
    {
        await using var federation = await Federation.StartAsync(Rules.Of(nodes: 4, rounds: 1, layout));
        federation.JoinAll(3);
        federation.Join("broken", StubTrainer.Moving((_, i) => i == 3 ? float.NaN : 0, 100));

        await federation.CompleteAsync();

        Assert.Equal(Learning.DropReasons.NotFinite, (await federation.Events.WhenAsync<CoordinatorEvent.Refused>()).Reason);
        federation.AssertMoved(rounds: 1);
    }

    [Fact]
    public async Task Run_TooFewUpdates_AbortsTheRoundAndOpensTheNext()
    {
        await using var federation = await Federation.StartAsync(Rules.Of(nodes: 3, rounds: 1));
        federation.JoinAll(2);
        federation.Join("moody", new StubTrainer((spec, parameters, _) =>
        {
            StubTrainer.Move(spec.Round, parameters.Span, (_, _) => spec.Round == new Round(1) ? float.NaN : StubTrainer.Step);
            return Task.FromResult(StubTrainer.Result(100));
        }));

        await federation.CompleteAsync();

        Assert.Equal("2 complete vectors, fewer than k_min = 3", (await federation.Events.WhenAsync<CoordinatorEvent.Aborted>()).Reason);
        Assert.Equal(new Round(2), (await federation.Events.WhenAsync<CoordinatorEvent.Committed>()).Round);
        federation.AssertMoved(rounds: 1);
    }

    [Fact]
    public async Task Run_StragglerThatIgnoresItsCancellation_IsLeftOutAndNeverMixesTwoRounds()
    {
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var slow = new StubTrainer(async (spec, parameters, _) =>
        {
            if (spec.Round == new Round(1))
            {
                await release.Task;
            }

            // In round 1 an update that would show in the model of any round.
            StubTrainer.Move(spec.Round, parameters.Span, (_, _) => spec.Round == new Round(1) ? 100 : StubTrainer.Step);
            return StubTrainer.Result(100);
        });
        var rules = Rules.Of(nodes: 4, rounds: 3) with { UploadDeadline = TimeSpan.FromSeconds(5) };
        await using var federation = await Federation.StartAsync(rules);
        federation.JoinAll(3);
        var straggler = federation.Join("slow", slow);

        // A whole round goes by in which a node that did not wait for its trainer would call it again.
        await straggler.Events.WhenAsync<NodeEvent.RoundEnded>(e => e.Round == new Round(2));
        release.SetResult();
        await federation.CompleteAsync();

        Assert.Equal([3, 3, 4], federation.Events.All.OfType<CoordinatorEvent.Committed>().Select(e => e.Intersection));
        Assert.Equal([new Round(1), new Round(3)], slow.Received.Keys.Order());
        Assert.Equal(
            $"slow was dropped from rounds 1 to 2: {Learning.DropReasons.TooSlow}",
            Assert.Single(federation.Events.All.OfType<CoordinatorEvent.Warning>(), found => found.Diagnostic.IsWarning).Reason);
        Assert.False(slow.Overlapped);
        federation.AssertMoved(rounds: 3);
    }

    [Fact]
    public async Task Run_FractionBelowOne_SelectsThatManyEachRound()
    {
        await using var federation = await Federation.StartAsync(Rules.Of(nodes: 6, rounds: 3) with { Fraction = 0.5 });
        var members = federation.JoinAll(6);

        await federation.CompleteAsync();

        var specs = federation.Events.All.OfType<CoordinatorEvent.RoundStarted>().Select(e => e.Spec).ToArray();
        Assert.All(specs, s => Assert.Equal(3, s.Participants.Length));
        Assert.All(members, m => Assert.Equal(
            specs.Where(s => s.Participants.Contains(m.Id)).Select(s => s.Round), m.Events.All.OfType<NodeEvent.RoundJoined>().Select(e => e.Round)));
        federation.AssertMoved(rounds: 3);
    }
}
