using System.Text;
using DemoFl.Analytics.Studies;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Tests.Notation;

/// <summary>A formula has the columns of R's <c>model.matrix</c>.</summary>
[Slow]
public sealed class DesignMatrixTests : InMemoryFolderTests
{
    private static readonly TableSchema Schema = TableSchema.Parse(Encoding.UTF8.GetBytes(FormulaTable.Schema));

    private static readonly string[] Written =
    [
        "treated + treated:age",
        "0 + treated + arm",
        "age + arm %in% sex",
        "(x + arm + sex + treated)^4",
        "x:arm + arm:sex",
        "0 + x:arm + x:sex",
        "arm * strata(sex)",
        "x:strata(smoker)",
    ];

    [RPackagesFact("survival", "jsonlite")]
    public async Task Columns_DrawnFormulas_EqualModelMatrix()
    {
        var sites = FormulaTable.In(Folder, rows: 20);
        var drawn = new DrawnFormulas(TestSeeds.First);
        string[] formulas = [.. Written, .. Enumerable.Range(0, Effort.Of(1500, 3_000)).Select(_ => drawn.Next())];
        var ofR = await FormulaTable.EvaluateInRAsync<double[][][]>(Folder, sites, formulas.Select(terms => $"design(~ {terms})"));
        double[][] rows = Read(FormulaTable.Pooled(Folder, sites));

        List<string> wrong = [];
        foreach (var (terms, expected) in formulas.Zip(ofR))
        {
            double[][][] own = ColumnsByTerm(terms, rows);
            if (!AreEqual(own, expected))
            {
                wrong.Add($"{terms} has terms of the widths {Widths(own)}, and in R {Widths(expected)}");
            }
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong.Take(25)));
    }

    private static string Widths(double[][][] terms) => string.Join(' ', terms.Select(columns => columns.Length));

    private static double[][][] ColumnsByTerm(string terms, double[][] rows)
    {
        var formula = new ModelFormula(new ExpressionScope(Schema), RNotation.WriteOut($"y ~ {terms}"));
        Assert.Empty(formula.Misreadings);
        var variables = Array.ConvertAll(formula.Variables, factor =>
            ModelFormula.Releveled(factor, formula.ReferenceOf(factor)?.Category)
        );
        var design = new DesignMatrix(formula, variables, formula.Groups.Strata is not null);
        var byTerm = design.Terms.Select(term => term.Columns);
        if (design.HasIntercept)
        {
            byTerm = byTerm.Prepend([design.Columns[0]]);
        }

        return [.. byTerm.Select(columns => Array.ConvertAll(columns, column => Array.ConvertAll(rows, row => column.Evaluate(row))))];
    }

    /// <summary>Within an interaction, R's first variable varies fastest, so a term's columns may have another order.</summary>
    private static bool AreEqual(double[][][] own, double[][][] ofR) =>
        Widths(own) == Widths(ofR) && own.Zip(ofR).All(term => Covers(term.First, term.Second) && Covers(term.Second, term.First));

    private static bool Covers(double[][] columns, double[][] others) =>
        others.All(other => columns.Any(column => column.Zip(other).All(pair => Math.Abs(pair.First - pair.Second) < 1e-8)));

    private static double[][] Read(string table)
    {
        using var reader = SchemaRows.Open(table, Schema);
        List<double[]> rows = [];
        while (reader.Read())
        {
            rows.Add(reader.Values.ToArray());
        }

        return [.. rows];
    }
}
