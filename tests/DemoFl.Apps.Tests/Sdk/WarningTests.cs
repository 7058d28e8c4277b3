using DemoFl.Diagnostics;
using static DemoFl.Sdk.Tests.Sample;

namespace DemoFl.Sdk.Tests;

[Collection(nameof(AloneCollection))]
[Slow]
public sealed class WarningTests : FolderTests
{
    private const string Unchanged = "weights-unchanged",
        IgnoresKey = "trainer-ignores-key";

    private static Party[] WithIdleTrainer => With((_, _) => new(1, 1) { Accuracy = 1 });

    [Fact]
    public async Task Run_FailOnWarning_ThrowsWithTheResult()
    {
        var options = new LocalRunOptions { FailOnWarning = true, IgnoreWarnings = [IgnoresKey] };
        var events = new List<FederationProgress>();

        var failure = await FailureAsync(
            Federation.RunAsync(WithIdleTrainer, JobOf(1), options, new Watcher(events.Add), InTime),
            $"LocalRunOptions.FailOnWarning is set, and there are warnings: {Unchanged}."
        );

        Assert.True(failure is { IsDueToWarnings: true, Result: { Succeeded: true, Model: not null } });
        Assert.Equal(Unchanged, Assert.Single(events, happened => happened.IsWarning).Diagnostic!.Code);
        Assert.Equal(IgnoresKey, Assert.Single(failure.Diagnostics, diagnostic => diagnostic.IsIgnored).Code);
    }

    [Fact]
    public async Task Run_IgnoredCodes_FailNothingAndStayInTheRecord()
    {
        string[] codes = [Unchanged, IgnoresKey, "averaging-inexact"];
        var job = JobOf(1);
        job["clip"] = "0.001";
        job["clip-min"] = "0.001";

        var result = await Federation.RunAsync(WithIdleTrainer, job, new() { FailOnWarning = true, IgnoreWarnings = codes }, null, InTime);

        Assert.Empty(result.Warnings);
        Assert.DoesNotMatch("Warning", result.ToString());
        Assert.All(codes, code => Assert.Single(result.Diagnostics, diagnostic => diagnostic.Code == code && diagnostic.IsIgnored));
        Assert.Matches("averaging-inexact", result.Files["report.json"]);
        Assert.DoesNotMatch($"{Unchanged}|{IgnoresKey}", result.Files["report.json"]);
    }

    [Theory]
    [InlineData(false, true, 1)]
    [InlineData(false, false, 0)]
    [InlineData(true, true, 0)]
    public async Task Run_TrainingFigures_HaveANoteOnlyIfTheJobStopsByThem(bool validates, bool stopsEarly, int notes)
    {
        var job = JobOf(2);
        job["stop-loss"] = stopsEarly ? 0.001 : null;
        var parties = validates ? Parties() : Names.Select(name => new Party(name, (weights, plan) => Step(weights, plan, 1)));

        var result = await Federation.RunAsync(parties, job, new() { FailOnWarning = true }, null, InTime);

        Assert.Equal(notes, result.Diagnostics.Count(diagnostic => diagnostic.Code == "training-figures-only"));
    }

    [Fact]
    public async Task Run_RealFailure_IsNotDueToWarnings()
    {
        var parties = With((_, plan) => plan.Round == 1 ? new RoundSummary(1, 1) : throw new IOException("mine"));

        var failure = await FailureAsync(Federation.RunAsync(parties, JobOf(2), new() { FailOnWarning = true }, null, InTime), "mine");

        Assert.True(failure is { IsDueToWarnings: false, Result: null });
        Assert.Contains(failure.Diagnostics, diagnostic => diagnostic.Code == IgnoresKey);
    }

    [Fact]
    public async Task Run_MisspeltCode_IsRefusedBeforeAnyWork()
    {
        var options = new LocalRunOptions { Folder = Folder["run"], IgnoreWarnings = ["weights-unchangd"] };

        await FailureAsync(
            Federation.RunAsync(Parties(), JobOf(1), options, null, InTime),
            $"LocalRunOptions.IgnoreWarnings: 'weights-unchangd' is not a code; did you mean '{Unchanged}'?"
        );

        Assert.Empty(Folder.Files);
    }

    [Fact]
    public async Task Service_FailOnWarning_KeepsTheSubmittedJobAndPassesNotes()
    {
        await using var service = await Service.StartAsync(Folder);
        var access = new FederationClientOptions
        {
            Server = service.Address,
            TokenFile = Folder["admin.token"],
            FailOnWarning = true,
        };
        var job = JobOf(1);
        var joining = service.Joining;
        job["processes"] = 3;
        joining.FailOnWarning = true;

        var failure = await FailureAsync(new FederationClient(access).SubmitAsync(job), GeneralCodes.LocalKeyUnused.Name);
        var joined = await Task.WhenAll(Parties().Select(party => Federation.JoinAsync(party, joining, null, InTime)));

        Assert.Equal(1, failure.SubmittedJob);
        Assert.All(joined, result => Assert.Contains(result.Diagnostics, diagnostic => diagnostic.Severity == DiagnosticSeverity.Note));
    }
}
