using System.Globalization;
using DemoFl.Node;

namespace DemoFl.Institution.Tests.Alliances;

/// <summary>Institutions with tabular data: each reads its dataset once it knows the job, like a server's nodes.</summary>
[Long]
public sealed class TableAllianceTests : FolderTests
{
    private const int Members = 3,
        Rounds = 2;

    private static readonly SemaphoreSlim Turns = new(2);

    [Fact]
    public async Task Run_ColumnsAgreedOn_PreparesRowsByTheConstantsOfAllAndTrains()
    {
        var task = new TableTask(
            DemoFl.Tables.TableSchema.Parse(
                """{"fields": [{"name": "dose", "type": "number"}, {"name": "sick", "type": "boolean"}], "target": "sick"}"""u8
            )
        );
        await using var alliance = await TrainAsync(task, Models.Prepared("linear"));
        float[] model = alliance.Members[0].Model();
        Assert.All(alliance.Members, m => Assert.Equal(model, m.Model()));

        // The mean of 0, 1, ..., 29; and the weights are no longer zeros.
        Assert.Equal(14.5f, model[0]);
        Assert.True(model[^3] > 0);

        // The first round trains nothing, so its model must not be chosen as the best.
        Assert.Equal(1 + Rounds, alliance.Members[0].Events.All.OfType<InstitutionEvent.RoundAgreed>().Count());
        Assert.All(alliance.Members, m => Assert.True(m.Institution.Best!.Value.Round.Value > 1));
    }

    [Fact]
    public async Task Run_ColumnsOfTheJobsOwnTable_Trains()
    {
        var task = TableTask.Of(Datasets.Load($"csv:{TableOf(0)}").Train)!;
        await using var alliance = await TrainAsync(task, "softmax");
        float[] model = alliance.Members[0].Model();
        Assert.All(alliance.Members, m => Assert.Equal(model, m.Model()));
        Assert.NotEqual(task.Build("softmax").Initialise(1), model);
    }

    [Fact]
    public async Task Run_WithNoise_HasTheSameOfItInEveryModel()
    {
        var task = TableTask.Of(Datasets.Load($"csv:{TableOf(0)}").Train)!;
        await using var alliance = await TrainAsync(task, "softmax", new NoiseTerms(1 << 20, Rounds, Clip: 0.5, PrivacyUnit.Record));
        float[] model = alliance.Members[0].Model();
        Assert.All(alliance.Members, m => Assert.Equal(model, m.Model()));
        Assert.Equal(Rounds, alliance.Members[0].Events.All.OfType<InstitutionEvent.RoundAgreed>().Count());
    }

    private async Task<Alliance> TrainAsync(TableTask task, string spec, NoiseTerms? noise = null)
    {
        var model = task.Build(spec);
        var rules = Alliance.Rules(Rounds) with { Noise = noise };
        var training = rules.Training with
        {
            Model = model.Name,
            Dimension = model.Layout.Length,
            Table = task.IsAgreed ? task.Hash : null,
        };
        var job = Job.Of(
            "tables",
            model,
            1,
            rules with
            {
                MinimumNodes = Members,
                Training = training,
                PreparationRounds = task.IsAgreed ? task.PreparationRounds : 0,
            }
        ) with
        {
            Table = task,
        };
        var alliance = await Alliance.StartAsync(
            Members,
            _ => job,
            i => new TableTrainer($"m{i}", terms => Datasets.Load($"csv:{TableOf(i)},test=0", terms.Table!, DatasetLimits.None), Turns)
        );
        await alliance.CompleteAsync();
        return alliance;
    }

    /// <summary>Each party has ten of the doses; patients with high doses are sick.</summary>
    private string TableOf(int member) =>
        Folder.Write(
            $"{member}.csv",
            string.Create(
                CultureInfo.InvariantCulture,
                $"dose,sick\n{string.Concat(Enumerable.Range(0, 10).Select(i => (i * Members) + member).Select(dose => $"{dose},{(dose > 14 ? "yes" : "no")}\n"))}"
            )
        );
}
