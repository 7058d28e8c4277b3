namespace DemoFl.Node.Tests.Federations;

/// <summary>Compressed updates over real sockets, masked as all others.</summary>
[Slow]
public sealed class CompressionTests
{
    private const int Nodes = 4,
        Rounds = 3;

    /// <summary>The clipping norm of a block of 4,096 values; the updates have an eighth of it.</summary>
    private const double Clip = 32;

    [Theory]
    [InlineData(Layout.Masked, 8)]
    [InlineData(Layout.Masked, 16)]
    [InlineData(Layout.Rotating, 8)]
    internal async Task Run_Compressed_CommitsTheMeanButForLessThanAStep(Layout layout, int bits)
    {
        var model = Models.Parse("mlp:100", new InputShape(1, 1, 200), 3);
        var trainers = Enumerable.Range(0, Nodes).Select(n => StubTrainer.Moving((r, i) => Update(n, r, i), samples: 100)).ToArray();
        var rules = Rules.Of(Nodes, Rounds, layout, bits);
        await using var federation = await Federation.StartAsync(
            rules with
            {
                Encoding = rules.Encoding with { Clip = Clip, IsRotated = true },
            },
            model
        );
        federation.JoinAll(trainers);

        await federation.CompleteAsync();

        float[] before = model.Initialise(1),
            after = federation.CommittedModel();
        double step = Clip / 64 / (((1 << (bits - 1)) - 1) / Nodes);
        double squares = after
            .Select(
                (value, i) =>
                    value
                    - before[i]
                    - Enumerable.Range(1, Rounds).Sum(r => Enumerable.Range(0, Nodes).Average(n => Update(n, new Round((ulong)r), i)))
            )
            .Average(error => error * error);
        Assert.InRange(Math.Sqrt(squares), 0, (step / 2) + 1e-6);
        var sent = (await federation.Reports.WhenAsync<Relay.RoundReport>(r => r.Round == new Round(Rounds))).Traffic;
        Assert.InRange(
            layout == Layout.Masked ? sent.VectorsUp : sent.RelayUp,
            Nodes * after.Length * bits / 8,
            Nodes * ((after.Length * bits / 8) + 4_000)
        );
    }

    /// <summary>At most 0.1, to avoid clipping: error feedback could not recover the last round's residual.</summary>
    private static float Update(int node, Round round, int i) =>
        (((((node + 1) * 7_919) + ((int)round.Value * 104_729) + (i * 1_299_709L)) % 2_001) - 1_000) / 10_000f;
}
