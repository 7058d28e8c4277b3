using DemoFl.Tables.Expressions;
using MathNet.Numerics.Statistics;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// The joint distribution from which values are imputed: a model of each incomplete column given the earlier ones, times the analysis
/// model (Ibrahim, Chen and Lipsitz, Biometrics 55, 1999). The factors share no parameter, so one round can sum them all.
/// </summary>
/// <param name="Imputation">The question's variables.</param>
/// <param name="Survey">Finds a site's units.</param>
/// <param name="Columns">The incomplete columns, in the order of their models.</param>
internal sealed record ChainDesign(Imputation Imputation, ColumnSurvey Survey, IncompleteColumn[] Columns)
{
    /// <summary>One for each column, and then those of the outcome.</summary>
    public ChainModel[] Models { get; private init; } = [];

    /// <summary>Whether some persons or clusters have several rows.</summary>
    public bool HasUnits { get; private init; }

    /// <summary>Equal for chains that have the same models, of the same observed values as far as their sums tell.</summary>
    public string Key
    {
        get
        {
            var moments = Models.SelectMany(model => model.Features).Select(feature => $"{feature.Mean} {feature.Deviation}");
            var edges = Models.SelectMany(model => model.Scale?.Edges ?? []);
            return $"{Seed}\n{string.Join(' ', moments)}\n{string.Join(' ', edges)}";
        }
    }

    /// <summary>Seeds the draws. It lacks the moments, whose last bits differ between processors.</summary>
    public string Seed
    {
        get
        {
            var models = Models.Select(model => $"{model.Column?.Rows} {string.Join(',', model.Features.Select(f => f.Values.Key))}");
            return string.Join('\n', [Imputation.Key, .. models]);
        }
    }

    /// <exception cref="StudyRefusal">A column has too few values for its model, or the analysis model is refused.</exception>
    public static async Task<ChainDesign> OfAsync(Study study, Imputation imputation)
    {
        var survey = new ColumnSurvey(study, imputation);
        var (columns, hasUnits) = await survey.RunAsync();
        var design = new ChainDesign(imputation, survey, columns) { HasUnits = hasUnits };
        if (columns is [])
        {
            return design;
        }

        // The analysis model's own rules on small cells need rows without gaps.
        var predictors = await design.PredictorsAsync(study);
        Study[] branches = [study.Branch(isFirst: false)];
        var models = await SharedRounds.RunAsync(study, branches, rows => [design.FilledAt(rows)], ModelsAsync);
        return design with { Models = models[0] };

        Task<ChainModel[]> ModelsAsync(Study filled) => design.ModelsAsync(filled, predictors);
    }

    /// <summary>
    /// The design for a linear model whose residuals are not normal: each column is regressed on the outcome. That reproduces means and
    /// covariances under any distribution, which is all that least squares needs if the columns are main effects of independent rows.
    /// </summary>
    /// <exception cref="StudyRefusal">They are not.</exception>
    public ChainDesign OnOutcome()
    {
        var analysis = Models[^1];
        if (HasUnits || Imputation.Model.Propensity is not null || !Array.TrueForAll(Columns, column => IsMainEffect(column, analysis)))
        {
            throw new StudyRefusal(
                $"the residuals of '{analysis.Name}' are skewed or differ in their spread, which biases the imputation of any "
                    + "linear model but one of plain main effects; transform the outcome, as by its logarithm, or use the complete cases"
            );
        }

        // A logistic model reproduces its sums with all that it reads, so the categories come last here.
        var byKind = Models[..^1].ToLookup(model => model.Scale is not null);
        var ofNumbers = analysis.Features.Where(feature => Reads(feature, byKind[true]));
        ChainModel[] models = [.. byKind[true].Select(OfNumber), .. byKind[false].Select(OfCategories)];
        return this with { Columns = Array.ConvertAll(models, model => model.Column!), Models = models };

        static bool Reads(ChainFeature feature, IEnumerable<ChainModel> models) =>
            feature.Values.Fields.Overlaps(models.Select(model => model.Column!.Source.Field));

        ChainModel OfNumber(ChainModel model)
        {
            var features = model.Features.Where(feature => !Reads(feature, byKind[false]));
            return model with { Features = [.. features, analysis.Response!], Scale = model.Scale!.AsNormal(), FirstIntercept = 0 };
        }

        ChainModel OfCategories(ChainModel model) => model with { Features = [.. model.Features, .. ofNumbers, analysis.Response!] };
    }

    /// <summary>A site's rows with a typical value in each gap.</summary>
    public StudyRows FilledAt(StudyRows rows)
    {
        var typical = Columns.Select(column => $"{column.Source.Field} {column.IsOfUnits} {string.Join(' ', column.Typical)}");
        return rows.Prepared($"filled {string.Join('\n', typical)}", [], () => FirstValues.Fill(rows, this));
    }

    /// <summary>Whether only features of this column alone read it, and those of a number are linear in its position.</summary>
    private static bool IsMainEffect(IncompleteColumn column, ChainModel analysis)
    {
        const double Perfect = 1 - 1e-9;
        int field = column.Source.Field;
        var reading = analysis.Features.Select(feature => feature.Values).Where(values => values.Fields.Contains(field));
        return reading.All(values => values.Fields.Count == 1 && (column.Scale is null || IsLinear(values)));

        bool IsLinear(RowExpression values)
        {
            var atTypical = column.Typical.Select(value => values.Evaluate([.. new double[field], value]));
            return Math.Abs(Correlation.Pearson(atTypical, column.Typical.Select(column.Scale!.Transform))) > Perfect;
        }
    }

    private static RowExpression[] CellsOf(RowExpression variable)
    {
        var categories = variable.IsIndicator ? variable with { Levels = ["0", "1"] } : variable;
        return [.. DesignMatrix.IndicatorsOf(categories)];
    }

    /// <summary>
    /// The predictors of each column, and then the auxiliary ones of the outcome. A category in which few persons have the column would get
    /// a coefficient that shows their values, so it counts as the reference.
    /// </summary>
    private async Task<RowExpression[][]> PredictorsAsync(Study study)
    {
        RowExpression[] modelled = [.. Columns.Select(column => column.Source.Values), RowExpression.One];
        RowExpression[][] candidates = [.. Columns.Select((_, index) => CandidatesOf(index)), Imputation.Auxiliary];
        var cells = Array.ConvertAll(candidates, variables => variables.SelectMany(CellsOf).ToArray());
        int[] lengths = Array.ConvertAll(cells, own => own.Length);
        var round = new StudyRound.Counts(lengths.Sum(), IsExact: true, CountPersons)
        {
            Redact = counts => Array.ConvertAll(counts, count => study.SmallCells.IsEnough(count) ? 1L : 0),
        };
        double[] verdicts = round.Values == 0 ? [] : await study.Sums.AskAsync(round);
        return [.. candidates.Zip(Parts.Of(verdicts, lengths), (variables, own) => FrequentOf(variables, own).ToArray())];

        IEnumerable<long> CountPersons(StudyRows rows)
        {
            foreach (var (column, own) in modelled.Zip(cells))
            {
                double[] values = rows[column];
                foreach (var cellAt in own.Select(rows.ReaderOf))
                {
                    yield return rows.CountUnits(row => !double.IsNaN(values[row]) && cellAt(row) == 1, study.MinRows);
                }
            }
        }
    }

    private static IEnumerable<RowExpression> FrequentOf(RowExpression[] variables, double[] verdicts)
    {
        var cells = Array.ConvertAll(variables, CellsOf);
        foreach (var (variable, own, areFrequent) in variables.Zip(cells, Parts.Of(verdicts, cells.Select(own => own.Length))))
        {
            var columns = own is [] ? [variable] : own.Where((_, cell) => areFrequent[cell] == 1).Skip(1);
            foreach (var column in columns)
            {
                yield return column;
            }
        }
    }

    /// <summary>The variables that read neither a column nor a later one. The mean of a unit is taken only of complete variables.</summary>
    private RowExpression[] CandidatesOf(int column)
    {
        var earlier = Columns[..column].Select(other => other.Source.Field).ToHashSet();
        var later = Columns[column..].Select(other => other.Source.Field).ToHashSet();
        return Array.FindAll(Imputation.Predictors, variable => !later.Overlaps(variable.Fields) && FitsLevel(variable));

        bool FitsLevel(RowExpression variable) =>
            !Columns[column].IsOfUnits || !earlier.Overlaps(variable.Fields) || earlier.IsSupersetOf(variable.Fields);
    }

    private async Task<ChainModel[]> ModelsAsync(Study filled, RowExpression[][] predictors)
    {
        var analysis = Imputation.Model;
        var design = await analysis.CheckedDesignAsync(filled);
        RowExpression[] ofOutcome = [.. design.Columns.Skip(design.HasIntercept ? 1 : 0), .. predictors[^1]];
        RowExpression[] all = [.. predictors.SelectMany(own => own).Concat(ofOutcome).DistinctBy(column => column.Key)];
        double[] sums = await filled.Sums.SumAsync(2 * all.Length, MomentsAt);
        var features = all.Zip(sums.Chunk(2), FeatureOf)
            .Where(feature => feature.Deviation > 0)
            .ToDictionary(feature => feature.Values.Key);
        var outcome = await OutcomeModels.OfAsync(filled, design, FeaturesOf(ofOutcome), HasUnits);
        var ofColumns = Columns.Zip(predictors, (column, own) => ModelOf(column, FeaturesOf(own.Except(outcome.Responses))));
        return [.. ofColumns, .. outcome.Models];

        double[] MomentsAt(StudyRows rows) => [.. all.SelectMany(column => MomentsOf(rows, column))];

        ChainFeature[] FeaturesOf(IEnumerable<RowExpression> columns) =>
            [.. columns.Select(column => features.GetValueOrDefault(column.Key)).OfType<ChainFeature>().Distinct()];

        ChainFeature FeatureOf(RowExpression column, double[] moments)
        {
            double mean = moments[0] / filled.Counts.Rows;
            double variance = (moments[1] / filled.Counts.Rows) - (mean * mean);
            return new ChainFeature(column, IsAveraged: false) { Mean = mean, Deviation = Math.Sqrt(variance) };
        }
    }

    private static double[] MomentsOf(StudyRows rows, RowExpression column)
    {
        double[] values = new double[rows.Count];
        rows.ColumnOf(column).CopyTo(0, values);
        return [ColumnMath.Sum(values), ColumnMath.Dot(values, values)];
    }

    private ChainModel ModelOf(IncompleteColumn column, ChainFeature[] features)
    {
        if (column.Rows < DesignMatrix.RowsPerCoefficient * (1 + features.Length))
        {
            throw column.RefusalOf($"its {column.Rows:N0} values are too few for a model of {features.Length} predictors");
        }

        if (column.IsOfUnits)
        {
            var incomplete = Columns.Select(other => other.Source.Field).ToHashSet();
            features = Array.ConvertAll(features, feature => feature with { IsAveraged = !incomplete.Overlaps(feature.Values.Fields) });
        }

        bool hasGroups = !column.IsOfUnits && (HasUnits || Imputation.Model.Strata?.Keys.Any() == true);
        var model = new ChainModel(column.Source.Name, features, (own, rows) => new CategoryModel(own, rows))
        {
            Column = column,
            Groups = hasGroups ? GroupEffects.Random : GroupEffects.None,
        };
        if (column.Scale is not { } scale)
        {
            return model with { Equations = column.Categories.Length - 1 };
        }

        return model with
        {
            AtSite = (own, rows) => new NumberModel(own, rows, rows.ValuesOf(column.Source.Field)),
            Scale = scale,
            FirstIntercept = NumberScale.UsualRise * scale.Segments / 2,
        };
    }
}
