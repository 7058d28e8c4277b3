using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Studies;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Protocol;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Tests.Audit;

/// <summary>A validation, a covariance matrix and a model file give an unapproved analyst no way to the planted patient.</summary>
[Slow]
public sealed class ValidationAuditTests : InMemoryFolderTests
{
    private readonly PlantedTable _table = new(seed: 1, oddShare: 1);

    [Theory]
    [InlineData("score")]
    [InlineData("folds")]
    public async Task Run_AValidation_IsNotAnsweredUnasked(string kind)
    {
        var auditor = new Auditor(_table);

        Assert.Equal(Finding.Nothing, await auditor.RunAsync(new Probe(kind, ["a", "near"])));
        Assert.Equal(0, auditor.Answered);
        Assert.Contains("no level strict", Assert.Single(auditor.Refusals), StringComparison.Ordinal);
    }

    /// <summary>This is why there is no level strict: both scores pass every rule on small cells, and differ in one row.</summary>
    [Fact]
    public async Task Validate_TwoScoresAtAudited_GiveThePatientsLoad()
    {
        var sites = _table.In(Folder, PlantedTable.Loads[0]);
        var squares = new List<double>();
        foreach (string score in (string[])["weight", "weight + (age == 97)"])
        {
            var result = await sites.AskAsync($"validate | score={score} | outcome=load | level=audited");
            squares.Add(Math.Pow(result.Column("measures", "estimate")[0], 2) * _table.Sites.Length);
        }

        double weight = _table.Column("weight", Reading.Plain)[_table.Patient];
        Assert.Equal(PlantedTable.Loads[0], weight + ((squares[0] - squares[1] + 1) / 2), 0.01);
        await Assert.ThrowsAsync<FormatException>(() => sites.AskAsync("validate | score=weight | outcome=load"));
    }

    [Fact]
    public async Task Answer_AValidationThatClaimsLevelStrictOrAnApproval_IsRefusedByTheNode()
    {
        var sites = _table.In(Folder, PlantedTable.Loads[0]);
        var question = new ValidateTask().QuestionOf(sites.ValuesOf("validate | score=weight | outcome=load"));
        var run = new StudyRun(question with { IsStrict = false });
        var terms = ((SubjectQuestion)((NextStep.Ask)run.Next(run.Begin)).Question).Terms;
        var party = new StudyParty(() => sites.SourceOf(0), minRows: 10);

        Assert.DoesNotContain(TaskRegistry.Handlers, handler => handler.Subject == question.Subject);
        foreach (var claimed in new[] { question, question with { IsStrict = false, IsApproved = true } })
        {
            await Assert.ThrowsAsync<NoAnswerException>(() => party.AnswerAsync(sites.OrderOf(terms), StudyState.Of(claimed), default));
        }
    }

    /// <summary>
    /// A linear model's covariance matrix gives X'X. Predictions need only the model file, and that holds no other numbers than the result.
    /// </summary>
    [Fact]
    public async Task Regression_AtStrict_CountsNoSmallCellInItsCovariance()
    {
        var random = new Random(1);
        int shown = 0;
        for (int seed = 0; seed < 10; seed++)
        {
            using var folder = TemporaryFolder.InMemory();
            string[] flags = seed == 0 ? ["a", "both"] : [.. random.GetItems(PlantedTable.Flags, 3).Distinct()];
            var sites = new PlantedTable(seed, oddShare: 1).In(folder, PlantedTable.Loads[0]);
            sites.KeepsBooks = false;
            Reporting.TaskResult result;
            try
            {
                result = await sites.AskAsync($"regression | formula=load ~ {string.Join(" + ", flags)}");
            }
            catch (NoAnswerException)
            {
                continue;
            }

            var model = FormulaModel.Parse(result.Model);
            Assert.Equal(result.Column("coefficients", "coefficient"), model.Coefficients.Select(coefficient => coefficient.Value!.Value));
            Assert.Equal(model.Covariance is not null, result.Tables.Any(table => table.Name == "covariance"));
            if (model.Covariance is null)
            {
                continue;
            }

            var n = CreateMatrix.DenseOfRowArrays(model.Covariance).Inverse() * Math.Pow(result.Column("", "residualSd")[0], 2);
            var cells =
                from i in Enumerable.Range(1, flags.Length)
                from j in Enumerable.Range(1, i - 1)
                from cell in new[] { n[i, j], n[i, i] - n[i, j], n[j, j] - n[i, j], n[0, 0] - n[i, i] - n[j, j] + n[i, j] }
                select cell;
            Assert.All(cells, cell => Assert.True(cell > 9.5, $"Seed {seed} shows a cell of {cell:0} rows."));
            shown++;
        }

        Assert.InRange(shown, 1, 9);
    }
}
