using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Learning.Tests.Subjects.Private;

/// <summary>The sensitivity that the noise is calibrated for must hold for the integers that are actually summed.</summary>
public sealed class PrivateRoundsTests
{
    private const int Columns = 5;

    private static readonly Round First = new(1),
        Last = new(10);
    private static readonly Model Model = Learning.Models.Parse("prepared:mlp:4", new InputShape(1, 1, Columns), 3);

    /// <summary>Adversarial rows: huge, tiny and empty.</summary>
    [Theory]
    [InlineData(PrivacyUnit.Record, 1e-6)]
    [InlineData(PrivacyUnit.Record, 0.5)]
    [InlineData(PrivacyUnit.Record, 1e6)]
    [InlineData(PrivacyUnit.Owner, 0.5)]
    internal void AddTo_AnotherRowInPlaceOfOne_MovesTheSumByNoMoreThanSaid(PrivacyUnit unit, double clip)
    {
        var terms = new NoiseTerms(1_000_000, 10, clip, unit) { Middles = 2 };
        float[][] rows =
        [
            [0, 0, 0, 0, 0],
            [1e30f, -1e30f, 1e30f, 1, 1],
            [1, 2, 3, 4, 5],
            [-1e-30f, 0, 0, 0, 1e-30f],
            [1e18f, 1e18f, 0, 0, 0],
        ];
        foreach (var round in new[] { First, Last })
        {
            foreach (float[] one in rows)
            {
                foreach (float[] other in rows)
                {
                    long[] change = [.. SumOf(terms, round, [rows[2], one]).Zip(SumOf(terms, round, [rows[2], other]), (a, b) => a - b)];
                    Assert.Equal(0, change[^1]);
                    Assert.InRange(Length(change), 0, ClippedSum.MostChange);
                }
            }
        }
    }

    /// <summary>Rounding to nearest would push vectors of many small values over the clipping norm.</summary>
    [Fact]
    public void Add_AnyVector_IsNeverLongerThanTheSteps()
    {
        var random = new Random(3);
        foreach (float size in new[] { 1e-20f, 1e-3f, 1, 1e10f, float.PositiveInfinity, float.NaN })
        {
            foreach (int length in new[] { 1, 7, 100_000 })
            {
                long[] sum = new long[length];
                new ClippedSum(clip: 1e-3, isWhole: false).Add(
                    [.. Enumerable.Range(0, length).Select(_ => size * (float)random.NextDouble())],
                    rows: 1,
                    sum
                );
                Assert.InRange(Length(sum), 0, ClippedSum.Steps);
            }
        }
    }

    [Fact]
    public void Take_WithoutNoise_IsAStepDownTheMeanOfClippedGradients()
    {
        var model = Learning.Models.Parse("softmax", new InputShape(1, 1, 1), 2);
        var rounds = new PrivateRounds(model, new NoiseTerms(1000, 1, Clip: 0.25, PrivacyUnit.Record));
        long[] sum = new long[rounds.Length];
        float[] parameters = new float[model.Layout.Length];

        // Each row's gradient is ±0.5 in both weights and both biases, so its norm is far above the clip of 0.25.
        var rows = new Dataset(new InputShape(1, 1, 1), 2, [1, 1, 1], [1, 1, 1]);
        rounds.AddTo(First, parameters, rows, sum, CancellationToken.None);
        rounds.Take(First, sum, rate: 1, leaders: 0, parameters);
        Assert.All(parameters.Zip([-0.5f, 0.5f, -0.5f, 0.5f]), p => Assert.Equal(p.Second, p.First, 4));
    }

    /// <summary>Centring rounds move the mean of the bounds-scaled columns to 0 and change nothing else.</summary>
    [Fact]
    public void Take_OfTheMiddle_MovesColumnsThere()
    {
        var task = new TableTask(
            new TableSchema(
                [
                    new SchemaField("age", FieldType.Number) { Minimum = 0, Maximum = 100 },
                    new SchemaField("sick", FieldType.YesNo) { Levels = ["no", "yes"] },
                ],
                "sick"
            )
        );
        var model = task.Build(Learning.Models.Prepared("softmax"));
        float[] parameters = model.Initialise(1);
        PublicBounds.Apply(task, model, parameters);
        var rounds = new PrivateRounds(model, new NoiseTerms(1000, 10, Clip: 1, PrivacyUnit.Record) { Middles = 2 });
        var rows = new Dataset(model.Input, 2, [60, 70, 65, 65], [0, 1, 1, 0]);
        foreach (var round in new[] { First, new Round(2) })
        {
            long[] sum = new long[rounds.Length];
            rounds.AddTo(round, parameters, rows, sum, CancellationToken.None);
            rounds.Take(round, sum, rate: 1, leaders: 0, parameters);
        }

        PreparationLayer.Split(parameters.AsSpan(0, model.FixedLength), out var centers, out _, out var fills, out _);
        Assert.Equal(65, centers[0], 2);
        Assert.Equal(65, fills[0], 2);
        Assert.All(parameters[model.FixedLength..], p => Assert.Equal(0, p));
    }

    /// <summary>The sum does not depend on how rows are partitioned.</summary>
    [Fact]
    public void AddTo_RowsDealtToTwo_IsTheSumOfAll()
    {
        var terms = new NoiseTerms(77, 10, 0.5, PrivacyUnit.Record);
        float[][] rows =
        [
            [1, 2, 3, 4, 5],
            [2, 0, 1, 0, -2],
            [0.1f, 0.2f, -7, 0, 0],
        ];
        Assert.Equal(SumOf(terms, First, rows), SumOf(terms, First, rows[..1]).Zip(SumOf(terms, First, rows[1..]), (a, b) => a + b));
    }

    private static double Length(IEnumerable<long> vector) => Math.Sqrt(vector.Sum(v => (double)v * v));

    private static long[] SumOf(NoiseTerms terms, Round round, float[][] rows)
    {
        var rounds = new PrivateRounds(Model, terms);
        long[] sum = new long[rounds.Length];
        rounds.AddTo(
            round,
            Model.Initialise(1),
            new Dataset(Model.Input, 3, [.. rows.SelectMany(r => r)], new int[rows.Length]),
            sum,
            CancellationToken.None
        );
        return sum;
    }
}
