using DemoFl.Node.Connections;
using DemoFl.Wire;

namespace DemoFl.Node.Tests.Connections;

public sealed class AnnouncedJobTests
{
    [Fact]
    public void FromWire_Job_HasItsTensorsInTheirOrder()
    {
        var terms = AnnouncedJob.FromWire(Announced());

        Assert.Equal(["w[3,4]", "b[3]"], terms.Tensors.Tensors.Select(t => t.ToString()));
        Assert.Equal(("external", 15, 3, 3), (terms.Model, terms.Dimension, terms.Leaders, terms.KMin));
    }

    [Fact]
    public void FromWire_TensorsOfAnotherDimension_NamesBoth()
    {
        var job = Announced();
        job.Dimension = 16;

        Assert.Equal("job.tensors have 15 values together, and job.dimension is 16.", Refusal(job));
    }

    [Theory]
    [InlineData("w", 1, "Two tensors are called 'w'")]
    [InlineData("v", int.MaxValue, "elements in total")]
    public void FromWire_TensorsThatMakeNoVector_NamesTheField(string name, int length, string words)
    {
        var job = Announced();
        job.Tensors.Add(TensorLists.ToWire(name, [length]));

        string refusal = Refusal(job);

        Assert.StartsWith("job.tensors: ", refusal, StringComparison.Ordinal);
        Assert.Contains(words, refusal, StringComparison.Ordinal);
    }

    /// <summary>Other programs' models have some.</summary>
    [Fact]
    public void FromWire_EmptyTensor_TakesNoRoom()
    {
        var job = Announced();
        job.Tensors.Add(TensorLists.ToWire("v", [0]));
        Assert.Equal(15, AnnouncedJob.FromWire(job).Dimension);
    }

    [Fact]
    public void FromWire_UnknownLayout_IsRefused()
    {
        var job = Announced();
        job.Layout = (V1.Layout)17;

        Assert.Equal("job.layout 17 is not known.", Refusal(job));
    }

    [Fact]
    public void FromWire_NoTensors_IsRefused()
    {
        var job = Announced();
        job.Tensors.Clear();

        Assert.Contains("not 0", Refusal(job), StringComparison.Ordinal);
    }

    [Fact]
    public void Objection_RoundOfAnotherDimension_IsToldBeforeRoomIsMadeForIt()
    {
        var job = AnnouncedJob.FromWire(Announced());
        var spec = new RoundSpec(
            default, new Protocol.Round(1), default, Layout.Masked, new EncodingRules(32, 0.5, 100, 20, 0.25, 1), new TrainingPlan("external", 15, 1, 1, 0.1, 0, 0, 1), [], 3,
            TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1));
        Assert.Equal("the round lacks the details of its purpose and its limits", AnnouncedJob.Objection(job, spec));
        spec = spec with { Details = new RoundDetails(RoundPurpose.Update, Index: 1, Rounds: 1, Tensors: 1) };

        Assert.Null(AnnouncedJob.Objection(job, spec));
        Assert.Equal(
            "the round has 1000000000 parameters, but the job that this node joined has 15",
            AnnouncedJob.Objection(job, spec with { Training = spec.Training with { Dimension = RoundSpec.MaxDimension } }));
    }

    /// <summary>A node that joined for noise answers no round with less of it, and none without.</summary>
    [Fact]
    public void Objection_RoundWithOtherNoise_IsTold()
    {
        var announced = Announced();
        announced.Noise = new V1.NoiseTerms { Deviation = 1000, Rounds = 20, Clip = 0.5, Unit = 1 };
        var job = AnnouncedJob.FromWire(announced);
        var order = new SubjectOrder(
            default, new Protocol.Round(1), new SubjectTerms(PrivateTraining.Subject, default, 16) { Noise = job.Noise }, Layout.Masked, [], 3, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1));
        Assert.Null(AnnouncedJob.Objection(job, order));
        foreach (var noise in (NoiseTerms?[])[null, job.Noise! with { Deviation = 999 }, job.Noise! with { Rounds = 21 }])
        {
            Assert.Contains("noise parameters differ", AnnouncedJob.Objection(job, order with { Terms = order.Terms with { Noise = noise } }), StringComparison.Ordinal);
        }

        Assert.Contains("without the job's differential privacy noise", AnnouncedJob.Objection(job, order with { Terms = order.Terms with { Subject = TableRun.Evaluation } }), StringComparison.Ordinal);
        announced.Noise.Unit = 3;
        Assert.Contains("noise.unit", Refusal(announced), StringComparison.Ordinal);
    }

    /// <summary>What owners have agreed on is signed with every round: a server that told this node of other columns than the rest gets no answer.</summary>
    [Fact]
    public void Objection_RoundAboutOtherColumns_IsTold()
    {
        var announced = Announced();
        announced.Table = new TableTask(DemoFl.Tables.TableSchema.Parse("""{"fields": [{"name": "dose", "type": "number"}, {"name": "sick", "type": "boolean"}], "target": "sick"}"""u8)).Text;
        var job = AnnouncedJob.FromWire(announced);
        var training = new TrainingPlan("external", 15, 1, 1, 0.1, 0, 0, 1) { Table = job.Table!.Hash };
        var spec = new RoundSpec(
            default, new Protocol.Round(1), default, Layout.Masked, new EncodingRules(32, 0.5, 100, 20, 0.25, 1), training, [], 3, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1));
        Assert.Equal("the round lacks the details of its purpose and its limits", AnnouncedJob.Objection(job, spec));
        spec = spec with { Details = new RoundDetails(RoundPurpose.Update, Index: 1, Rounds: 1, Tensors: 1) };

        Assert.Null(AnnouncedJob.Objection(job, spec));
        Assert.Contains("columns differ", AnnouncedJob.Objection(job, spec with { Training = training with { Table = Hash256.Of([1]) } }), StringComparison.Ordinal);
        Assert.Contains("columns differ", AnnouncedJob.Objection(job, spec with { Training = training with { Table = null } }), StringComparison.Ordinal);
        var means = spec with { Training = training with { Stage = TrainingStage.Means } };
        Assert.Contains("without a protection level", AnnouncedJob.Objection(job, means), StringComparison.Ordinal);
        Assert.NotEqual(spec.Digest, (spec with { Training = training with { Table = Hash256.Of([1]) } }).Digest);

        announced.Table = "{}";
        Assert.Contains("job.table", Refusal(announced), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Layout.Masked, 3, 3, null)]
    [InlineData(Layout.Masked, 3, 5, null)]
    [InlineData(Layout.Masked, 3, 2, "the round has k-min 2, but the job that this node joined has 3")]
    [InlineData(Layout.Masked, 2, 3, "the round has 2 leaders, but the job that this node joined has 3")]
    [InlineData(Layout.Rotating, 3, 3, "the round has layout rotating, but the job that this node joined has masked")]
    [InlineData(Layout.Plain, 0, 3, "the round has layout plain, but the job that this node joined has masked")]
    internal void AggregationObjection_Round_IsHeldToTheJob(Layout layout, int leaders, int kMin, string? expected)
    {
        var order = Some.Spec(layout: layout, parties: 5) with { KMin = kMin };

        Assert.Equal(expected, AnnouncedJob.AggregationObjection(AnnouncedJob.FromWire(Announced()), order, leaders));
    }

    private static string Refusal(V1.Job job) => Assert.Throws<WireFormatException>(() => AnnouncedJob.FromWire(job)).Message;

    private static V1.Job Announced() => new()
    {
        Model = "external", Dimension = 15, Leaders = 3, KMin = 3, Layout = V1.Layout.Masked,
        Tensors = { TensorLists.ToWire("w", [3, 4]), TensorLists.ToWire("b", [3]) },
    };
}
