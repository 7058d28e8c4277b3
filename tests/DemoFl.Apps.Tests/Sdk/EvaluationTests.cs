using DemoFl.Consent;
using DemoFl.Diagnostics;
using Microsoft.Extensions.Hosting;
using static DemoFl.Sdk.Tests.Sample;
using Gate = DemoFl.Consent.Gate;

namespace DemoFl.Sdk.Tests;

/// <summary>Evaluation jobs with real nodes, which keep their logs and ask their owners.</summary>
[Collection(nameof(AloneCollection))]
[Slow]
public sealed class EvaluationTests : FolderTests
{
    private int _evaluations;

    [Fact]
    public async Task Run_ModelThatDoesNotFit_NamesTheModel()
    {
        var other = Party.ForEvaluation("cyd", Evaluate, new() { ["w"] = [0, 0] });

        var run = Federation.RunAsync([.. Parties()[..2], other], Job(), null, null, InTime);

        // A local run also quotes the owner's diagnostic, which begins alike. A service's analyst gets only this refusal.
        var failure = await FailureAsync(run, "the model 'good' does not fit its trainer");
        Assert.Contains("cyd", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_CurvesWithoutScores_SaysSo() =>
        await FailureAsync(Federation.RunAsync(Parties(), Job(curves: true), null, null, InTime), "its trainer gives no scores");

    [Fact]
    public async Task Service_Curves_WaitForEachOwner_AndShowThemTheirOwnFigures()
    {
        await using var service = await Service.StartAsync(Folder);
        using var nodes = await StartAsync(service, Names, "training: false");

        int number = await service.Client.SubmitAsync(Job(curves: true));
        var requests = await Task.WhenAll(Names.Select(RequestOfAsync));
        Assert.Equal(0, _evaluations);
        Assert.All(requests, request => Assert.True(request.Decide(RequestState.Approved)));
        await service.Client.FollowAsync(number, null, InTime);
        var result = await service.Client.DownloadAsync(number);

        // Scores of 0 to 49 against 25 to 74: 25 of the 2,500 pairs tie, and 300 are reversed.
        double[] areas = [.. result.Tables["measures"].Select("measure = 'AUC'").Select(row => (double)row["estimate"])];
        Assert.Equal(0.875, areas[0], 0.002);
        Assert.Equal(0.125, areas[1], 0.002);
        Assert.Contains(result.Diagnostics, found => found.Is(StudyCodes.ScoreReversed));
        Assert.Contains("good: AUC", File.ReadAllText(Folder["ada", "ada.trainer.book.validations"]), StringComparison.Ordinal);
        Assert.Equal(6, _evaluations);
        await nodes.StopAsync();
    }

    [Theory]
    [InlineData("strict")]
    [InlineData("audited")]
    public async Task Service_SecondJobWithoutOneSite_IsRefusedOrReported(string level)
    {
        await using var service = await Service.StartAsync(Folder);
        using var nodes = await StartAsync(service, [.. Names, "dan"], $"level: {level}");

        Assert.Empty((await RunAsync([.. Names, "dan"])).Warnings);
        if (level == "strict")
        {
            await FailureAsync(RunAsync(Names), "evaluation reveals the totals of");
        }
        else
        {
            Assert.Equal("dan", Assert.Single((await RunAsync(Names)).Diagnostics, d => d.Is(TrainingCodes.JobsExposeSite)).Subject);
        }

        await nodes.StopAsync();

        async Task<FederationResult> RunAsync(string[] sites)
        {
            var job = Job();
            job.Parties = sites.Length;
            job["sites"] = sites;
            int number = await service.Client.SubmitAsync(job);
            await service.Client.FollowAsync(number, null, InTime);
            return await service.Client.DownloadAsync(number);
        }
    }

    private RoundSummary Evaluate(ModelWeights weights, RoundPlan plan)
    {
        Interlocked.Increment(ref _evaluations);
        var examples = Enumerable.Range(0, 100);
        var logits = examples.Select(i => weights["w"][0] * ((i % 50) + (25 * (i / 50)) - 37.5) / 10);
        return new RoundSummary(100, 0.5) { Scores = ClassScores.FromLogits(examples.Select(i => i / 50), logits) };
    }

    private JobOptions Job(bool curves = false)
    {
        new ModelWeights { ["w"] = [1] }.Save(Folder["good.safetensors"]);
        new ModelWeights { ["w"] = [-1] }.Save(Folder["other.safetensors"]);
        return new JobOptions
        {
            ["task"] = "evaluate",
            ["models"] = new[] { Folder["good.safetensors"], $"reversed={Folder["other.safetensors"]}" },
            ["curves"] = curves,
            ["election-window"] = TimeSpan.Zero,
            ["heartbeat"] = Timeouts.Heartbeat,
        };
    }

    private async Task<FiledSection> RequestOfAsync(string name)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        var place = ConsentPlace.OfJobs(Folder[name], name);
        var inTime = InTime;
        while (!Gate.Decisions(place, AskKind.Job).Any())
        {
            await timer.WaitForNextTickAsync(inTime);
        }

        return new FiledSection(place, Gate.Decisions(place, AskKind.Job).Single());
    }

    private async Task<IHost> StartAsync(Service service, string[] names, string policy)
    {
        string file = Folder.Write("policy.yaml", policy);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        foreach (string name in names)
        {
            builder
                .Services.AddDemoFlNode(name, _ => Party.ForEvaluation(name, Evaluate))
                .Configure(node =>
                {
                    node.Server = service.Address;
                    node.KeysFolder = Folder[name];
                    node.TrainUnasked = true;
                    node.PolicyFile = file;
                });
        }

        var nodes = builder.Build();
        await nodes.StartAsync(InTime);
        return nodes;
    }
}
