namespace DemoFl.Wire.Tests;

/// <summary>Round trips and bounds of round details, named metrics and the training history.</summary>
public class TrainingRecordsTests
{
    [Theory]
    [InlineData(0ul, RoundPurpose.Calibration)]
    [InlineData(7ul, RoundPurpose.Evaluation)]
    internal void Spec_WithoutAnUpdate_RoundTrips(ulong round, RoundPurpose purpose) =>
        AssertRoundTrips(
            Samples.Spec with
            {
                Round = new Round(round),
                Details = Samples.Details with { Purpose = purpose, Limits = default },
            }
        );

    [Fact]
    public void Spec_EverythingAtItsBound_RoundTrips() =>
        AssertRoundTrips(
            Samples.Spec with
            {
                Participants = [.. Enumerable.Range(0, WireLimits.MaxParties).Select(Samples.Node)],
                Details = new RoundDetails(RoundPurpose.Update, int.MaxValue, int.MaxValue, WireLimits.MaxTensors)
                {
                    IsExact = true,
                    Limits = new(Enumerable.Repeat(RoundDetails.MaxLimit, WireLimits.MaxTensors)),
                    Wide = new(new(Enumerable.Range(0, WireLimits.MaxTensors)), WideTensors.MaxValues),
                    Config = new string('x', WireLimits.MaxText),
                    Metrics = new(Enumerable.Range(0, RoundDetails.MaxMetrics).Select(i => $"m{i:D31}")),
                },
            }
        );

    [Fact]
    public void Commit_WithHistory_RoundTrips()
    {
        var full = Samples.History;
        TrainingHistory?[] histories =
        [
            null,
            new(IsExact: false),
            full,
            full with
            {
                IsEvaluation = false,
            },
            full with
            {
                CanValidate = false,
            },
            full with
            {
                ValidatesInTraining = false,
            },
        ];
        Assert.All(histories, history =>
        {
            var result = new RoundResult(Samples.Hash("next"), null, 3, Samples.Totals, 0.25, 4, full.Measured) { History = history };
            var entry = new LogEntry(1, new Ballot(1), new Agreement.RoundCommitted(new Round(42), Samples.Hash("b"), result));
            Assert.Equal(entry, Agreements.FromWire(V1.LogEntry.Parser.ParseFrom(Agreements.ToWire(entry).ToByteArray())));
        });
    }

    [Theory]
    [InlineData(null)]
    [InlineData(0ul)]
    public void Totals_ClassifiedUnknownOrZero_StayDistinct(ulong? classified)
    {
        var totals = Samples.Totals with { Classified = classified };
        Assert.Equal(totals, Records.FromWire(V1.RoundTotals.Parser.ParseFrom(Records.ToWire(totals).ToByteArray())));
    }

    [Fact]
    public void Details_OutOfBounds_AreRejected() =>
        AssertRejected(
            FrameOf(Samples.Spec with { Details = Samples.Details }).RoundOpened,
            spec => RoundSpecs.FromWire(spec),
            ("details.purpose", s => s.Details.Purpose = 3),
            ("details.index", s => s.Details.Index = uint.MaxValue),
            ("details.rounds", s => s.Details.Rounds = uint.MaxValue),
            ("details.tensors", s => s.Details.Tensors = WireLimits.MaxTensors + 1),
            ("details.wide_values", s => s.Details.WideValues = WideTensors.MaxValues + 1),
            ("details.limits", s => s.Details.Limits[0] = -RoundDetails.MaxLimit - 1),
            ("details.limits", s => s.Details.Limits[1] = RoundDetails.MaxLimit + 1),
            ("details.limits", s => s.Details.Limits.RemoveAt(0)),
            ("details.limits", s => s.Details.Exact = false),
            ("details.limits", s => s.Details.Purpose = (uint)RoundPurpose.Calibration),
            ("details.config", s => s.Details.Config = new string('x', WireLimits.MaxText + 1)),
            ("details.metrics", s => s.Details.Metrics.Add(Enumerable.Repeat("f1", RoundDetails.MaxMetrics))),
            ("invalid name", s => s.Details.Metrics[0] = ""),
            ("invalid name", s => s.Details.Metrics[0] = "loss"),
            ("invalid name", s => s.Details.Metrics[0] = new string('x', 33))
        );

    [Fact]
    public void Totals_OutOfBounds_AreRejected() =>
        AssertRejected(
            Records.ToWire(Samples.Totals),
            totals => Records.FromWire(totals),
            ("totals.source", t => t.Source = 3),
            ("totals.metrics", t => t.Metrics.Add(Enumerable.Repeat(t.Metrics[0], RoundDetails.MaxMetrics))),
            ("metric.sum", t => t.Metrics[0].Sum = double.NaN),
            ("metric.count", t => t.Metrics[0].Count = double.PositiveInfinity),
            ("invalid name", t => t.Metrics[0].Name = "a\nb")
        );

    [Fact]
    public void History_OutOfBounds_IsRejected() =>
        AssertRejected(
            TrainingRecords.ToWire(Samples.History)!,
            history => TrainingRecords.FromWire(history),
            ("history.limits", h => h.Limits[0] = int.MinValue),
            ("history.limits", h => h.Limits.Add(new int[WireLimits.MaxTensors - 1])),
            ("history.model_round", h => h.ModelRound = ulong.MaxValue),
            ("history.measured_round", h => h.MeasuredRound = ulong.MaxValue),
            ("history.best_index", h => h.BestIndex = uint.MaxValue),
            ("history.rounds_since_best", h => h.RoundsSinceBest = uint.MaxValue),
            ("judged.accuracy", h => h.Best.Accuracy = 1.5)
        );

    private static V1.ServerFrame FrameOf(RoundSpec spec) =>
        ServerFrames.ToWire(new ServerMessage.RoundOpened(spec), Samples.Run, Samples.Sign);

    private static void AssertRoundTrips(RoundSpec spec)
    {
        byte[] bytes = FrameOf(spec).ToByteArray();
        var read = RoundSpecs.FromWire(V1.ServerFrame.Parser.ParseFrom(bytes).RoundOpened);
        Assert.InRange(bytes.Length, 0, WireLimits.MaxMessageBytes);
        Assert.Equal((spec.Details, spec.Digest), (read.Details, read.Digest));
    }

    private static void AssertRejected<T>(T valid, Action<T> read, params (string Cause, Action<T> Change)[] cases)
        where T : IDeepCloneable<T>
    {
        read(valid);
        Assert.All(cases, invalid =>
        {
            var message = valid.Clone();
            invalid.Change(message);
            Assert.Contains(invalid.Cause, Assert.Throws<WireFormatException>(() => read(message)).Message, StringComparison.Ordinal);
        });
    }
}
