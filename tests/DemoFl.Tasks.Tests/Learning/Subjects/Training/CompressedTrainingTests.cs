namespace DemoFl.Learning.Tests.Subjects.Training;

[Slow]
public sealed class CompressedTrainingTests
{
    /// <summary>A quarter of the bytes costs at most 1.5 % accuracy. With 42 parties, each is quantised to -3 to 3.</summary>
    [Theory]
    [InlineData(8, 10, 20)]
    [InlineData(16, 10, 20)]
    [InlineData(8, 42, 8)]
    public async Task Train_Compressed_IsAsGoodAsWithout(int bits, int parties, int rounds)
    {
        double without = await new CompressingParties(0, parties, rounds).PlayAsync();
        Assert.InRange(without, 0.5, 1);
        Assert.InRange(await new CompressingParties(bits, parties, rounds).PlayAsync(), without - 0.015, 1);
    }

    /// <summary>Rotation spreads rounding error over all parameters, but it must not reach the preprocessing constants.</summary>
    [Fact]
    public async Task Train_ModelWithConstants_LeavesThemAlone()
    {
        var play = new CompressingParties(8, 4, 2, "standardized:softmax") { Train = parameter => parameter + 0.01f };
        await play.PlayAsync();
        int constants = Learning.Models.Parse("standardized:softmax", new InputShape(1, 28, 28), 10).FixedLength;
        Assert.DoesNotContain(play.Moved.Take(constants), moved => moved != 0);
        Assert.Contains(play.Moved.Skip(constants), moved => moved != 0);
    }

    /// <summary>Each update is far below one 8-bit quantisation step. Error feedback recovers it unless the residual is lost.</summary>
    [Fact]
    public async Task Train_ManySmallSteps_ArriveThroughErrorFeedback()
    {
        double kept = await ErrorAsync(forgets: false),
            forgotten = await ErrorAsync(forgets: true);
        Assert.InRange(kept, 0, forgotten / 4);

        static async Task<double> ErrorAsync(bool forgets)
        {
            const int Rounds = 64;
            const float Step = 0.001f;
            var play = new CompressingParties(8, 10, Rounds, "softmax", clip: 1.0 / 32)
            {
                Forgets = forgets,
                Reconnects = true,
                Train = parameter => parameter + Step,
            };
            await play.PlayAsync();
            return Math.Sqrt(play.Moved.Average(moved => Math.Pow(moved - (Rounds * Step), 2)));
        }
    }
}
