using DemoFl.Sdk.Tests.Examples;
using TorchSharp;
using TorchSharp.Modules;
using static DemoFl.Sdk.Tests.Sample;
using static TorchSharp.torch;

namespace DemoFl.Sdk.Tests;

/// <summary>Batches hold all of a party's rows, so that the plain loop needs no shuffle.</summary>
[Collection(nameof(AloneCollection))]
[Slow]
public sealed partial class TorchTests : FolderTests
{
    private readonly Tensor[] _inputs;

    public TorchTests()
    {
        manual_seed(1);
        _inputs = [randn(20, 4), randn(30, 4) + 0.5, randn(50, 4) * 2];
    }

    [TorchFact]
    public async Task Run_BatchNormAndFrozenBase_EqualsThePlainLoop()
    {
        var model = Network();
        model.eval();
        var result = await Federation.RunAsync(Names.Select((_, i) => PartyOf(i, model)), Job(), null, null, InTime);

        AssertClose(PlainLoop(Network), model);
        Assert.DoesNotContain(result.Model!.Names, name => name is "0.weight" or "3.num_batches_tracked");
        Assert.False(model.children().ElementAt(3).training);
        Assert.Equal("", string.Concat(result.Warnings));
    }

    [TorchFact]
    public async Task Run_BatchNormInEval_KeepsItsStatistics()
    {
        var model = WithFixedNorm();
        var result = await Federation.RunAsync(Names.Select((_, i) => PartyOf(i, model)), Job(), new() { Parallel = true }, null, InTime);

        AssertClose(PlainLoop(WithFixedNorm), model);
        Assert.DoesNotContain("3.running_mean", result.Model!.Names);

        static Sequential WithFixedNorm()
        {
            var network = Network();
            network.children().ElementAt(3).eval();
            return network;
        }
    }

    [TorchFact]
    public async Task Run_AnotherBaseOrAFailure_LeavesTheModuleAsItWas()
    {
        var model = Network();
        var other = Network();
        other.state_dict()["0.weight"].mul_(1.01);
        await FailsAsync(PartyOf(2, other), "the frozen weights '0.weight' differ");
        await FailsAsync(PartyOf(2, nn.Sequential(nn.Linear(4, 2))), "the module has no tensor '2.");
        await FailsAsync(new TorchParty("cyd", model, plan => plan.Round < 2 ? new(1, 1) : throw new IOException("mine"), null), "mine");
        AssertClose(Network(), model);

        Task FailsAsync(Party third, string part) =>
            FailureAsync(Federation.RunAsync([PartyOf(0, model), PartyOf(1, model), third], Job(), null, null, InTime), part);
    }

    [TorchFact]
    public async Task Run_SeedWithDropoutAndAdam_Repeats()
    {
        AssertClose(await TrainAsync(1), await TrainAsync(2));

        async Task<Sequential> TrainAsync(int noise)
        {
            manual_seed(2);

            // A bias before a batch norm has no gradient, so Adam would amplify the random rounding of the sums.
            var model = nn.Sequential(nn.Linear(4, 8, hasBias: false), nn.BatchNorm1d(8), nn.Dropout(), nn.Linear(8, 2));
            manual_seed(noise);
            var parties = Names.Select(
                (name, i) =>
                    new TorchParty(name, model, _inputs[i], TargetsOf(i), Loss, (_inputs[0], TargetsOf(0)), (all, plan) =>
                        optim.Adam(all, plan.LearningRate)
                    )
            );
            var result = await Federation.RunAsync(
                parties,
                new()
                {
                    Rounds = 2,
                    BatchSize = 7,
                    ["seed"] = 5,
                },
                null,
                null,
                InTime
            );
            model.eval();
            Assert.Equal(Loss(model.call(_inputs[0]), TargetsOf(0)).ToDouble(), result.History[2]["val_loss"], 1e-4);
            return model;
        }
    }

    [TorchFact]
    public async Task Join_WithTwoPyTorchParties_EqualsThePlainLoop()
    {
        var model = Network();
        var job = Job();
        var given = new ModelWeights();
        var data = _inputs.SelectMany((x, i) => new Dictionary<string, Tensor> { [$"x{i}"] = x, [$"y{i}"] = TargetsOf(i) });
        foreach (var (name, value) in model.state_dict().Concat(data))
        {
            given.Add(name, value.detach().@float().reshape(-1).data<float>().ToArray(), [.. value.shape.Select(length => (int)length)]);
        }

        given.Save(Folder["given"]);
        job.Start = TorchParty.WeightsOf(model);
        await using var service = await Service.StartAsync(Folder);
        await service.Client.SubmitAsync(job);
        var joined = Federation.JoinAsync(PartyOf(0, model), service.Joining, null, InTime);
        await service.PythonAsync("parties.py", Folder["given"]);
        await joined;

        AssertClose(PlainLoop(Network), model);
    }

    [TorchFact]
    public async Task Guide_Example_Learns()
    {
        var result = await Guide.TorchAsync();
        Assert.InRange(result.History[5]["train_accuracy"], 0.85, 1);
        Assert.Equal("", string.Concat(result.Warnings));
    }

    private static JobOptions Job() =>
        new()
        {
            Parties = 3,
            Rounds = 3,
            Epochs = 2,
            BatchSize = 64,
            LearningRate = 0.01,
            ["momentum"] = 0.5,
            ["weight-decay"] = 0.1,
            ["heartbeat"] = Timeouts.Heartbeat,
            ["proximal"] = 0.5,
        };

    /// <summary>The frozen layer is longer than a fingerprint's sample.</summary>
    private static Sequential Network()
    {
        manual_seed(2);
        var frozen = nn.Linear(4, 5000);
        frozen.parameters().ToList().ForEach(parameter => parameter.requires_grad = false);
        return nn.Sequential(frozen, nn.Tanh(), nn.Linear(5000, 6), nn.BatchNorm1d(6), nn.Tanh(), nn.Linear(6, 2));
    }

    private static Tensor Loss(Tensor output, Tensor target) => nn.functional.cross_entropy(output, target);

    private static void AssertClose(Sequential expected, Sequential actual) =>
        Assert.All(expected.state_dict().Where(entry => entry.Value.is_floating_point()).Select(entry => entry.Key), name =>
            Assert.InRange((expected.state_dict()[name] - actual.state_dict()[name]).abs().max().ToDouble(), 0, 1e-5)
        );

    private Tensor TargetsOf(int party) => _inputs[party].sum(1).gt(0).@long();

    private TorchParty PartyOf(int party, Sequential model) => new(Names[party], model, _inputs[party], TargetsOf(party), Loss);

    private Sequential PlainLoop(Func<Sequential> make)
    {
        var global = make();
        for (int round = 0; round < 3; round++)
        {
            Sequential[] trained = [.. _inputs.Select(Train)];
            foreach (var (name, value) in global.state_dict().Where(entry => entry.Value.is_floating_point()))
            {
                var weighted = trained.Select((local, i) => local.state_dict()[name].detach().@double() * _inputs[i].shape[0]);
                value.detach().copy_(stack(weighted).sum(dim: 0) / 100);
            }
        }

        return global;

        Sequential Train(Tensor inputs, int party)
        {
            var local = make();
            local.state_dict().ToList().ForEach(entry => entry.Value.detach().copy_(global.state_dict()[entry.Key].detach()));
            var optimizer = optim.SGD(local.parameters().Where(p => p.requires_grad), 0.01, momentum: 0.5, weight_decay: 0.1);
            for (int epoch = 0; epoch < 2; epoch++)
            {
                optimizer.zero_grad();
                var distance = stack(local.parameters().Zip(global.parameters(), (own, start) => (own - start.detach()).pow(2).sum()))
                    .sum();
                (Loss(local.call(inputs), TargetsOf(party)) + (0.25 * distance)).backward();
                optimizer.step();
            }

            return local;
        }
    }

    private sealed class TorchFactAttribute : FactAttribute
    {
        public TorchFactAttribute() =>
            Skip = Environment.GetEnvironmentVariable("DEMOFL_LIBTORCH") is null
                ? "Needs libtorch: run scripts/release check-install --dotnet."
                : null;
    }
}
