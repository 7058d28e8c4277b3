using TorchSharp;
using TorchSharp.Modules;
using static DemoFl.Sdk.Tests.Sample;
using static TorchSharp.torch;

namespace DemoFl.Sdk.Tests;

public sealed partial class TorchTests
{
    [TorchFact]
    public async Task Run_ScriptedModule_ValidatesInEvaluationMode()
    {
        const string Export = """
            import sys, torch
            from torch import nn
            torch.jit.script(nn.Sequential(nn.Linear(4, 8), nn.BatchNorm1d(8), nn.Dropout(), nn.Linear(8, 2))).save(sys.argv[1])
            """;
        await Interpreter.RunAsync("-c", Export, Folder["model.pt"]).SucceededAsync();
        var model = jit.load<Tensor, Tensor>(Folder["model.pt"]);

        var result = await RunAsync(i => new(Names[i], model, _ => Train(i), _ => new(20, LossOf(0).ToDouble())), new() { Rounds = 1 });

        model.eval();
        Assert.Equal(LossOf(0).ToDouble(), result.History[1]["val_loss"], 1e-4);
        Assert.NotEqual(0, result.Model!["1.running_mean"][0]);

        Tensor LossOf(int party) => Loss(model.call(_inputs[party]), TargetsOf(party));
        RoundSummary Train(int party) => new(1, LossOf(party).ToDouble());
    }

    [TorchFact]
    public async Task Run_LocalTensors_StayWithTheirPartyAndOtherBuffersAreNamed()
    {
        Linear[] models = [.. Names.Select(_ => nn.Linear(1, 1))];
        foreach (var model in models)
        {
            model.bias!.detach().zero_();
            model.register_buffer("prior", ones(1));
        }

        var result = await RunAsync(i => new(Names[i], models[i], _ => Train(i), null) { Local = ["bias"] }, new() { Rounds = 3 });

        Assert.Equal(["weight", "prior"], result.Model!.Names);
        Assert.Equal([0, 3, 6], models.Select(model => model.bias!.ToInt32()));
        Assert.Matches("'prior'", Assert.Single(result.Diagnostics, found => found.Code == "buffers-averaged").Text);
        Assert.Throws<ArgumentException>(() => TorchParty.WeightsOf(models[0], ["bia"]));

        RoundSummary Train(int party) => new(1, models[party].bias!.detach().add_(party).ToDouble());
    }

    [TorchFact]
    public async Task Run_PretrainedEmbedding_TrainsOrComparesTheWeightThatItUses()
    {
        var tokens = arange(2);
        var trained = nn.Embedding_from_pretrained(zeros(20, 2), freeze: false);
        await RunAsync(i => new(Names[i], trained, tokens, tokens, Loss), new() { Rounds = 1, LearningRate = 1 });
        Assert.Equal(0.25, trained.call(tokens)[0, 0].ToDouble(), 1e-5);

        await FailureAsync(RunAsync(i => new(Names[i], Frozen(i), tokens, tokens, Loss), new()), "the frozen weights '0.weight' differ");

        var random = TorchParty.WeightsOf(nn.Embedding(200, 2));
        Assert.Throws<FederationException>(() => TorchParty.Load(nn.Embedding_from_pretrained(ones(200, 2), freeze: false), random));

        var frozen = Frozen(7);
        var earlier = TorchParty.WeightsOf(frozen);
        earlier.Add("0.weight", new float[40], [20, 2]);
        TorchParty.Load(frozen, earlier);
        Assert.Equal(7, frozen.state_dict()["0.weight"].mean().ToDouble());

        static Sequential Frozen(int value) => nn.Sequential(nn.Embedding_from_pretrained(ones(20, 2) * value), nn.Linear(2, 2));
    }

    [TorchFact]
    public async Task Run_ResumedAfterAnotherJob_HasItsIntegerBuffers()
    {
        var model = nn.Linear(1, 1);
        var steps = zeros(1, ScalarType.Int64);
        model.register_buffer("steps", steps);
        Party[] parties = [.. Names.Select(name => new TorchParty(name, model, _ => new(1, steps.add_(1).ToDouble()), null))];
        var start = TorchParty.WeightsOf(model);

        await TrainAsync("first", 2, resumes: false);
        await TrainAsync("other", 1, resumes: false);
        var resumed = await TrainAsync("first", 3, resumes: true);

        Assert.Equal(3, resumed.History[3]["train_loss"], 1e-4);

        Task<FederationResult> TrainAsync(string folder, int rounds, bool resumes)
        {
            var options = new LocalRunOptions { Folder = Folder[folder], Resume = resumes };
            return Federation.RunAsync(parties, new() { Start = start, Rounds = rounds }, options, null, InTime);
        }
    }
}
