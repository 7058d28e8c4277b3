using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Measurements.Figures.WithoutServer;

namespace DemoFl.Measurements.Tests.Figures;

[Long]
public class WithoutServerTests
{
    [Fact]
    public void FurthestFrom_TwoCurves_NamesTheRound()
    {
        var one = CurveOf(0.1, 0.5, 0.9);

        Assert.Equal((2, 0.2), Rounded(one.FurthestFrom(CurveOf(0.2, 0.7, 0.8))));
        Assert.Equal((2, 0.2), Rounded(CurveOf(0.2, 0.7, 0.8).FurthestFrom(one)));
    }

    /// <summary>Each institution says how good it finds a model, unless the next one was agreed on before it had judged.</summary>
    [Fact]
    public void Rounds_ThatSomeDidNotJudge_HaveTheJudgementOfOthers()
    {
        var rounds = new AgreedRounds();
        rounds.Take(Agreed(2, "aa", null));
        rounds.Take(Agreed(1, "bb", 0.5));
        rounds.Take(Agreed(2, "aa", 0.75));
        rounds.Take(Agreed(1, "bb", null));
        rounds.Take(JsonNode.Parse("""{"event":"follows","coordinator":"node-001"}""")!);

        Assert.Equal([new JudgedRound(1, 9, 0.5), new JudgedRound(2, 9, 0.75)], rounds.All);
    }

    [Fact]
    public void Rounds_OfTwoModels_AreNoRun()
    {
        var rounds = new AgreedRounds();
        rounds.Take(Agreed(1, "aa", 0.5));

        Assert.Contains("two models of round 1", Assert.Throws<MeasurementException>(() => rounds.Take(Agreed(1, "bb", 0.5))).Message, StringComparison.Ordinal);
    }

    private static JsonNode Agreed(int round, string model, double? accuracy) =>
        JsonNode.Parse(JsonSerializer.Serialize(new { @event = "roundAgreed", round, parties = 9, model, accuracy }))!;

    private static Curve CurveOf(params double[] accuracy) => new("iid", Coordination.Server, 1, 0, 0, accuracy);

    private static (int, double) Rounded((int Round, double Distance) furthest) => (furthest.Round, Math.Round(furthest.Distance, 6));
}
