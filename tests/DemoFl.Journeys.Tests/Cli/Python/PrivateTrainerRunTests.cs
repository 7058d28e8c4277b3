namespace DemoFl.Cli.Tests.Python;

/// <summary>Differential privacy per owner with a Python trainer, from the job's keys to the owner's budget.</summary>
[Slow]
public sealed class PrivateTrainerRunTests : FolderTests
{
    private const string Trainer = """
        import sys, numpy, demofl, demofl.arrays, demofl.safetensors
        demofl.safetensors.save(sys.argv[1], {"w": numpy.zeros(4, "f4")})
        demofl.serve(demofl.arrays.FunctionTrainer(lambda p, plan: demofl.Update({"w": p["w"] + 1e6}, 9, 1.0, 0, 9)), sys.argv[2])
        """;

    [PythonFact]
    public async Task Run_PerOwner_ClipsUpdatesAndChargesTheTrainersBudget()
    {
        string socket = $"unix:{Folder["t.sock"]}";
        using var trainer = Interpreter.Start("-c", Trainer, Folder["start.safetensors"], socket);
        await trainer.LineAsync(line => line.StartsWith("trainer ready", StringComparison.Ordinal));
        using var server = Demofl.Start(
            "server --json --port 0 --set model=external --set evaluate=false --set epsilon=8 --set unit=owner --set rounds=2 "
                + "--set parties=3 --set heartbeat=10s --set election-window=50ms",
            ["--folder", Folder["run"], "--set", $"start={Folder["start.safetensors"]}"]
        );
        string address = (await server.EventAsync("listening")).Text("address");
        await Task.WhenAll(
            "abc".Select(async name =>
            {
                using var node = Demofl.Start($"node --server {address} --name {name}", ["--keys", Folder["keys"], "--trainer", socket]);
                await node.EndAsync().SucceededAsync();
            })
        );

        // Two clipped steps of 0.25, and noise with a standard deviation of 0.7.
        float[] model = Safetensors.Read((await server.EventAsync("finished")).Text("checkpoint")).Values;
        Assert.All(model, value => Assert.InRange(value, -5, 6));
        Assert.Equal(8, (double)(await PrivacyCommand.Create().FactsAsync("book", Folder["keys", "a.trainer"]))["epsilon"]!, 3);
    }
}
