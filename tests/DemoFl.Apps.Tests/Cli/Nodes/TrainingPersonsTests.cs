using DemoFl.Analytics.Disclosure;
using DemoFl.Coordinator.Storage;
using DemoFl.Hosting.Runs;
using DemoFl.Jobs;
using DemoFl.Node;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>Training holds out persons, and its minimum counts count them.</summary>
public sealed class TrainingPersonsTests : VisitsTests
{
    [Fact]
    public void Load_Visits_HoldsOutTheSamePatientsAtNodeAndServerInAnyOrder()
    {
        using var warnings = new OwnerWarnings(Table);
        Write(Enumerable.Range(0, 100));
        var job = JobOf($"data={Table}");
        var (train, test) = Load(job);
        Write(Enumerable.Range(0, 100).Reverse());

        Assert.Equal(20, PatientsIn(test).Length);
        Assert.Empty(PatientsIn(train).Intersect(PatientsIn(test)));
        Assert.Equal(PatientsIn(test), PatientsIn(job.HeldOut!));
        Assert.Equal(PatientsIn(test), PatientsIn(Load(job).Test));
        Assert.False(warnings.Has("evaluate"));
    }

    [Fact]
    public void Copy_ForDataSplit_HoldsOutThePatientsThatTrainingDoes()
    {
        Write(Enumerable.Range(0, 100));

        var test = Datasets.Copy(Table, keepsOrder: true)!.Value.Labels.Test.Unscaled!;

        var patients = Enumerable.Range(0, test.Count).Select(row => test.RowOf(row) / Visits).Distinct().Order();
        Assert.Equal(PatientsIn(Load(JobOf()).Test).Select(number => (int)number), patients);
    }

    [Theory]
    [InlineData("label", "rounds=3")]
    [InlineData("patient_id", "where=visit == 0")]
    [InlineData("patient_id", "epsilon=1")]
    public void Load_WithoutRepeatsOrUnderAnEpsilon_DrawsByPosition(string identifier, string key)
    {
        Write(Enumerable.Range(0, 100), identifier);
        var (train, test) = Load(JobOf(key));

        Assert.Equal(HoldOut.Deal(train.Count + test.Count, 0.2, 1).Test, Enumerable.Range(0, test.Count).Select(test.RowOf));
    }

    [Fact]
    public void ResumedRun_HoldsOutPersons()
    {
        using var warnings = new OwnerWarnings(Table);
        Write(Enumerable.Range(0, 100));
        var begun = StoredJob.Make(Folder["run"], ValuesOf(), JobFactory.Make);
        RunFolder.Create(Folder["run"], begun, ModelSnapshot.StartOf(begun), clip: 1).Dispose();
        Directory.CreateDirectory(Folder["run", RunFiles.Checkpoints]);
        string checkpoint = Folder["run", RunFiles.Checkpoints, CheckpointSeries.NameOf(1)];
        CheckpointFile.Write(checkpoint, begun.Parameters, () => new float[begun.Parameters.Length], begun.Facts);

        var resumed = StoredJob.Make(Folder["run"], ValuesOf(), JobFactory.Make);

        Assert.Equal(JobOf().Text, begun.Text);
        Assert.Equal(20, PatientsIn(Load(resumed).Test).Length);
        Assert.False(warnings.Has("holds out rows and not persons"));
    }

    [Theory]
    [InlineData(false, "", "since this run began")]
    [InlineData(true, "ab", "since the last run")]
    [InlineData(true, "", null)]
    public void Load_RowsInAnotherOrder_WarnsIfTheModelMayHaveSeenThem(bool isNewRun, string start, string? warning)
    {
        using var warnings = new OwnerWarnings(Table);
        Write(Enumerable.Range(0, 20), "label");
        Load(JobOf());
        Load(JobOf());
        Assert.False(warnings.Has(""));

        Write(Enumerable.Range(0, 20).Reverse(), "label");
        Source.Load(1, TermsOf(JobOf()) with { Run = isNewRun ? new RunId(2) : default(RunId), StartSha256 = start });

        Assert.Equal(warning is not null, warnings.Has(warning ?? ""));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData(",classes=high/low/medium", false)]
    public void Load_ByPositionWithoutAClass_IsRefusedUnlessAllAreListed(string option, bool isRefused)
    {
        File.WriteAllText(Table, "1,2,low\n3,4,medium\n5,6,low\n");

        var source = Source with { Spec = $"{Table},header=no{option}" };

        var refusal = Record.Exception(() => source.Load(1, TermsOf(JobOf()) with { Table = null, Classes = 3 }));

        AssertRefusal(isRefused ? "its table lacks some of the job's 3 classes" : null, refusal);
    }

    [Theory]
    [InlineData(10, "", "false", true)]
    [InlineData(1, "", "false", false)]
    [InlineData(10, ",scale=standard", "false", false)]
    [InlineData(10, "", "true", false)]
    public void Load_InAnotherUnitThanTheJobScalesBy_IsRefused(int factor, string option, string standardize, bool isRefused)
    {
        string example = Folder.Write("example.csv", Heights(1));
        var job = JobFactory.Make(JobFile.Read(null, [$"data={example}", "model=softmax", $"standardize={standardize}"]));
        File.WriteAllText(Table, Heights(factor));

        var refusal = Record.Exception(() => (Source with { Spec = $"{Table}{option}" }).Load(1, TermsOf(job)));

        AssertRefusal(isRefused ? "its values of 'height', 'span' all lie" : null, refusal);

        static string Heights(int unit) =>
            "age,height,span,y\n"
            + string.Concat(
                Enumerable.Range(0, 200).Select(i => $"{20 + (i % 37)},{unit * (150 + (i % 41))},{unit * (150 + (i % 43))},{i % 2}\n")
            );
    }

    [Theory]
    [InlineData("number == 7", "keeps or leaves out fewer than 10")]
    [InlineData("number != 7", "keeps or leaves out fewer than 10")]
    [InlineData("number < 51", "differs from that of an earlier job")]
    public async Task Filter_ThatSinglesOutOnePatient_IsRefused(string filter, string reason)
    {
        Write(Enumerable.Range(0, 100));
        await ReadAsync("number < 50");
        await ReadAsync("number < 70");

        Assert.Contains(reason, (await Assert.ThrowsAsync<NoAnswerException>(() => ReadAsync(filter))).Message, StringComparison.Ordinal);

        async Task ReadAsync(string condition)
        {
            using var turns = new SemaphoreSlim(1);
            var trainer = new TableTrainer("p", terms => Source.Load(1, terms)[0], turns) { Log = new(() => Folder["book"], 10) };
            await trainer.ReadAsync(TermsOf(JobOf($"where={condition}")), default, ProtectionLevel.Strict);
        }
    }

    [Theory]
    [InlineData("patient_id", true)]
    [InlineData("label", false)]
    public void Preparation_OfValuesAndChangesOfFewPatients_IsNotExact(string identifier, bool hasPersons)
    {
        var job = JobOf();
        var preparation = new TablePreparation(job.Table!, screensCategories: true);
        var terms = new SubjectTerms(QueryLevels.SubjectOf(TableRun.Preparation, ProtectionLevel.Strict), default, preparation.Length);
        var order = new SubjectOrder(default, new Round(1), terms, Layout.Masked, [default], 1, default, default);

        var rare = ColumnMoments.Read(Answer(100).AsSpan(preparation.Columns.Single(column => column.Field.Name == "rare").Moments));

        Assert.Equal(hasPersons ? 0 : 0.03, rare.Mean, 1e-9);
        Assert.Equal(hasPersons ? 1 : 0, Answer(102)[0]);

        long[] Answer(int patients)
        {
            Write(Enumerable.Range(0, patients), identifier);
            var rows = (Source with { Spec = $"{Table},test=0" }).Load(1, TermsOf(job))[0].Train;
            return SumOf(order, new PreparationLog(() => Folder["book"], 10).Answer(order, preparation, rows, default)).Integers();
        }
    }

    private static float[] PatientsIn(Dataset rows) =>
        [.. Enumerable.Range(0, rows.Count).Select(row => rows.FeaturesOf(row)[0]).Distinct().Order()];

    private TrainTest Load(Relay.Job job) => Source.Load(1, TermsOf(job))[0];

    private static void AssertRefusal(string? start, Exception? refusal)
    {
        if (start is null)
        {
            Assert.Null(refusal);
        }
        else
        {
            Assert.StartsWith(start, Assert.IsType<NoAnswerException>(refusal).Message, StringComparison.Ordinal);
        }
    }
}
