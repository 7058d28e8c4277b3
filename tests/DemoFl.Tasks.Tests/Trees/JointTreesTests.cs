using DemoFl.Learning;
using DemoFl.Tables;

namespace DemoFl.Trees.Tests;

/// <summary>Coopetitive trees end to end, from owners' files to the model.</summary>
public sealed class JointTreesTests : FolderTests
{
    /// <summary>Held-out AUC matches that of trees trained on revealed histograms.</summary>
    [Slow]
    [Fact]
    public async Task Run_ThreeOwners_LearnsAsMuchAsWithOpenSums()
    {
        var settings = new TreeSettings
        {
            Rounds = 12,
            Depth = 3,
            Bins = 32,
            LearningRate = 0.3,
            HeldOut = 0,
            MinRows = 5,
        };
        var (model, open, test) = await GrowBothAsync(Patients.Sick, settings);
        double joint = AucOf(model, test),
            known = AucOf(open, test);
        Assert.InRange(known, 0.85, 1);
        Assert.InRange(joint, known - 0.003, 1);
        Assert.Equal(12, model.Trees.Length);
    }

    public static IEnumerable<ITheoryDataRow> Others => new TheoryData<TableTask>(Patients.Stage, Patients.WithBounds(Patients.Days));

    /// <summary>Multiclass and regression: the error matches that with revealed histograms, within 2 % of the baseline error.</summary>
    [Theory]
    [MemberData(nameof(Others))]
    internal async Task Run_OfClassesOrANumber_ErrsAsLittleAsWithOpenSums(TableTask task)
    {
        var (model, open, test) = await GrowBothAsync(
            task,
            new TreeSettings
            {
                Rounds = 20,
                Depth = 3,
                Bins = 32,
                LearningRate = 0.3,
                HeldOut = 0,
                MinRows = 5,
            }
        );
        double joint = ErrorOf(model, test),
            known = ErrorOf(open, test),
            nothing = ErrorOf(model with { Trees = [] }, test);
        Assert.InRange(known, 0, nothing / 2);
        Assert.InRange(joint, 0, known + (nothing / 50));
    }

    [Fact]
    public void Begin_NumberWhoseRangeNobodyHasAgreedOn_SaysWhatToDo() =>
        Assert.Contains(
            "give it a minimum and a maximum",
            Assert.Throws<InvalidDataException>(() => JointProgress.Begin(Patients.Days, new TreeSettings())).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void Begin_Counts_SaysWhatToDo() =>
        Assert.Contains(
            "with the loss squared",
            Assert.Throws<InvalidDataException>(() => JointProgress.Begin(Patients.Visits, new TreeSettings())).Message,
            StringComparison.Ordinal
        );

    private async Task<(BoostedTrees Joint, BoostedTrees Open, string Test)> GrowBothAsync(TableTask task, TreeSettings settings)
    {
        string[] lines = Patients.Lines(task, 3000);
        var run = new VerifiedTreeRun(settings.Rounds, isSealed: false);
        var play = new LeadingOwners(Folder, task, run, source => new VerifiedTreeParty(source, 1, keepsBook: false)).With(lines);
        string pooled = play.Write("pooled", lines),
            test = play.Write("fresh", Patients.Lines(task, 2000, seed: 2));
        using var rows = SchemaRows.Open(pooled, task.Schema);
        var joint = LeadingOwners.ModelOf(await play.RunAsync(run.Begin(task, settings)));
        return (joint, PooledTrees.Grow(task, settings, rows, pooled, threads: 2), test);
    }

    /// <summary>Mean squared error of the prediction, or of the true class's probability against 1.</summary>
    internal static double ErrorOf(BoostedTrees model, string path)
    {
        using var rows = SchemaRows.Open(path, model.Task.Schema);
        bool isNumber = model.Task.Objective.IsRegression;
        return model.Answer(rows).Average(a => Math.Pow(isNumber ? a.Outputs.Span[0] - a.Target : 1 - a.Outputs.Span[(int)a.Target], 2));
    }

    /// <summary>AUC: the probability that a positive row ranks above a negative one.</summary>
    private static double AucOf(BoostedTrees model, string path)
    {
        using var rows = SchemaRows.Open(path, Patients.Sick.Schema);
        var answers = model.Answer(rows).OrderBy(a => a.Outputs.Span[1]).ToArray();
        double sick = answers.Count(a => a.Target == 1),
            ranks = answers.Index().Where(a => a.Item.Target == 1).Sum(a => a.Index + 1.0);
        return (ranks - (sick * (sick + 1) / 2)) / (sick * (answers.Length - sick));
    }
}
