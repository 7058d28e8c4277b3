using System.Text.Json.Nodes;
using DemoFl.Coordinator.Reports;

namespace DemoFl.Jobs.Tests;

public sealed class ModelSitesTests
{
    private static readonly Participation WithoutHarbour = new(["north"], [new AbsentMember("harbour", "offline", IsIntended: false)]);

    [Slow]
    [Fact]
    public async Task Training_OneMemberIsOfflineAndOneIsNotSampled_NamesBothAndWarnsOfTheFirst()
    {
        IdentityKey[] keys = [.. Enumerable.Range(0, 4).Select(_ => IdentityKey.Create())];
        using var harbour = IdentityKey.Create();
        var entries = keys.Select((key, i) => new RosterEntry($"n-{i}", key.PublicKey)).Append(new("harbour", harbour.PublicKey));
        var trust = new RosterTrust(entries.Aggregate(Roster.Empty, (roster, entry) => roster.With(entry)));
        var job = Rules.JobOf(Rules.Of(nodes: 4, rounds: 1, Layout.Plain) with { Fraction = 0.75 });
        await using var federation = await Federation.StartAsync(job, settings => settings with { Trust = trust });

        federation.JoinAll(keys.Length, (options, i) => options with { Key = keys[i] });
        await federation.CompleteAsync();

        var report = JsonNode.Parse(await File.ReadAllTextAsync(federation.RunFile(RunReport.FileName)))!;

        // A fraction below 1 has a diagnostic of its own.
        var codes = report["diagnostics"]!.AsArray().Select(found => (string?)found!["code"]).Order(StringComparer.Ordinal);
        Assert.Equal(["members-absent", "ranked-by-sample"], codes);
        var warning = Assert.Single(report["diagnostics"]!.AsArray(), found => (string?)found!["code"] == "members-absent")!;
        Assert.StartsWith("no round included harbour (offline);", (string?)warning["text"], StringComparison.Ordinal);
        Assert.Equal(["offline", "not sampled"], report["sites"]!["absent"]!.AsArray().Select(member => (string?)member!["reason"]));
        Assert.Equal(3, ModelAttendance.ReportIn(federation.RunFile(""))!.Sites!.TookPart.Length);
    }

    [Theory]
    [InlineData("sites=none", 4)]
    [InlineData("sites=any", 3)]
    [InlineData("sites=n-0,n-1,n-2", 3)]
    public async Task Training_ASiteOfTheRosterIsAway_WaitsForItUnlessTheJobSaysOtherwise(string sites, int parties)
    {
        IdentityKey[] keys = [.. Enumerable.Range(0, 4).Select(_ => IdentityKey.Create())];
        var entries = keys.Select((key, i) => new RosterEntry($"n-{i}", key.PublicKey));
        var trust = new RosterTrust(entries.Aggregate(Roster.Empty, (roster, entry) => roster.With(entry)));
        var job = ExternalJob.Of(1, "parties=3", "rounds=1", sites);
        await using var federation = await Federation.StartAsync(job, settings => settings with { Trust = trust });

        federation.JoinAll(3, (options, i) => options with { Key = keys[i] });
        if (parties == keys.Length)
        {
            await federation.Events.WhenAsync<CoordinatorEvent.WaitingForNodes>(waiting => waiting.Present == 3);
            federation.Join("n-3", StubTrainer.Steady(), options => options with { Key = keys[3] });
        }

        await federation.CompleteAsync();

        Assert.Equal(parties, Assert.Single(federation.Events.All.OfType<CoordinatorEvent.Committed>()).Intersection);
        Assert.DoesNotContain(
            "members-absent",
            await File.ReadAllTextAsync(federation.RunFile(RunReport.FileName)),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("east", "east", true, true)]
    [InlineData("harbour", "east", true, false)]
    [InlineData("east", "harbour", true, false)]
    [InlineData("east", "east", false, false)]
    public void Warning_AMemberIsAbsent_IsGivenUnlessItTookPartOrWasDropped(string before, string dropped, bool warns, bool expected)
    {
        var attendance = new ModelAttendance(new RunReport { Sites = new([before], []) }, _ => WithoutHarbour, warns);

        attendance.Add([]);

        Assert.Equal(expected, attendance.Warning([new DroppedRow(dropped, DroppedRow.Failed, "its trainer failed", [1])]) is not null);
    }
}
