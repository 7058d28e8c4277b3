using TorchSharp;
using static DemoFl.Sdk.Tests.Sample;
using static TorchSharp.torch;

namespace DemoFl.Sdk.Tests;

public sealed partial class TorchTests
{
    [TorchFact]
    public async Task Run_ModuleWithAnEarlierResult_WarnsUnlessThatIsMeant()
    {
        var model = nn.Sequential(nn.Linear(4, 2));
        Assert.Empty(await WarningsAsync(start: null));
        Assert.Matches("an earlier run left", Assert.Single(await WarningsAsync(start: null)));
        Assert.Empty(await WarningsAsync(TorchParty.WeightsOf(model)));
        TorchParty.Load(model, TorchParty.WeightsOf(model));
        Assert.Empty(await WarningsAsync(start: null));
        model.state_dict()["0.weight"].detach().normal_();
        Assert.Empty(await WarningsAsync(start: null));

        async Task<IReadOnlyList<string>> WarningsAsync(ModelWeights? start) =>
            (await RunAsync(party => PartyOf(party, model), new() { Rounds = 1, Start = start })).Warnings;
    }

    [TorchFact]
    public async Task Run_Adam_HasItsOwnRateUnlessOneIsSet()
    {
        Assert.Equal(0.001, await RateAsync(ofJob: null, own: null));
        Assert.Equal(0.05, await RateAsync(ofJob: 0.05, own: null));
        Assert.Equal(0.05, await RateAsync(ofJob: null, own: 0.05));

        // The first step of Adam moves each weight by its rate, and all parties have the same rows.
        async Task<double> RateAsync(double? ofJob, double? own)
        {
            var model = nn.Linear(4, 2);
            var before = model.weight!.detach().clone();
            var result = await RunAsync(
                i =>
                    new(Names[i], model, _inputs[0], TargetsOf(0), Loss, optimizer: (all, plan) =>
                        optim.Adam(all, own ?? plan.LearningRate)
                    ),
                new()
                {
                    Rounds = 1,
                    BatchSize = 100,
                    LearningRate = ofJob,
                }
            );
            Assert.Empty(result.Warnings);
            return Math.Round((model.weight - before).abs().max().ToDouble(), 4);
        }
    }

    [TorchFact]
    public async Task Run_OneOptimiserForAll_IsRefused()
    {
        var model = nn.Linear(4, 2);
        var shared = optim.Adam(model.parameters());
        var run = RunAsync(i => new(Names[i], model, _inputs[i], TargetsOf(i), Loss, optimizer: (_, _) => shared), new());
        await FailureAsync(run, "Make a new one in each call");
    }

    [TorchFact]
    public async Task Run_SummedLoss_ReportsTheMean()
    {
        var (output, metrics) = await ValidateAsync(nn.CrossEntropyLoss(reduction: nn.Reduction.Sum).call, TargetsOf(0), outputs: 2);
        Assert.Equal(Loss(output, TargetsOf(0)).ToDouble(), metrics["val_loss"], 1e-4);
    }

    [TorchFact]
    public async Task Run_ClassWeightsAndAnIgnoredBatch_ValidatesAsOneBatch()
    {
        var loss = nn.CrossEntropyLoss(arange(2).@float() * 19 + 1, ignore_index: 9);
        var targets = TargetsOf(0);
        targets.narrow(0, 0, 8).fill_(9);

        var (output, metrics) = await ValidateAsync(loss.call, targets, outputs: 2);

        Assert.Equal(loss.call(output, targets).ToDouble(), metrics["val_loss"], 1e-4);
        Assert.Equal(output.argmax(1).eq(targets).sum().ToDouble() / 12, metrics["val_accuracy"], 1e-4);
    }

    [TorchFact]
    public async Task Run_BinaryLoss_HasAnAccuracy()
    {
        var targets = TargetsOf(0).@float().unsqueeze(1);
        var (output, metrics) = await ValidateAsync(nn.BCEWithLogitsLoss().call, targets, outputs: 1);
        Assert.Equal(output.sigmoid().round().eq(targets).sum().ToDouble() / 20, metrics["val_accuracy"], 1e-4);
    }

    private static Task<FederationResult> RunAsync(Func<int, TorchParty> party, JobOptions job) =>
        Federation.RunAsync(Enumerable.Range(0, Names.Length).Select(party), job, null, null, InTime);

    /// <summary>Every party trains and validates on the first party's 20 rows.</summary>
    private async Task<(Tensor Output, IReadOnlyDictionary<string, double> Metrics)> ValidateAsync(
        Func<Tensor, Tensor, Tensor> loss,
        Tensor targets,
        int outputs
    )
    {
        var model = nn.Linear(4, outputs);
        var result = await RunAsync(
            i => new(Names[i], model, _inputs[0], targets, loss, (_inputs[0], targets)),
            new() { Rounds = 1, BatchSize = 7 }
        );
        return (model.call(_inputs[0]), result.History[1]);
    }
}
