using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Multiple imputation that is compatible with the analysis model (Bartlett, Seaman, White and Carpenter, Statistical Methods in Medical
/// Research 24, 2015), as a question states it.
/// </summary>
internal sealed class Imputation
{
    public const int MaxCount = 100;

    /// <summary>The functions that give a blank a value of its own.</summary>
    private static readonly HashSet<string> BlankReaders =
    [
        "missing",
        "is.na",
        "isna",
        "complete.cases",
        "coalesce",
        "replace_na",
        "addNA",
        "fct_explicit_na",
        "fct_na_value_to_level",
    ];

    private Imputation(ModelAnalysis model, int count)
    {
        var question = model.Question;
        var propensity = model.Propensity?.Model;
        Model = model;
        Count = count;
        Imputed = [.. model.Formula.Variables, .. propensity?.Formula.Variables ?? []];
        string?[] texts = [question.Impute, question.Formula, question.Derive, question.Propensity];
        Syntax[] uses = [.. texts.OfType<string>().SelectMany(ExpressionParser.ItemsOrNone).SelectMany(item => item.Descendants)];
        RowExpression[] listed = [.. AuxiliaryOf(model)];
        RowExpression[] covariates = [.. Imputed, .. listed];
        var filled = ReadingBlanks(covariates, uses, model.Scope);

        // An imputed value must change no outcome, stratum or weight, and no blank to which the question has given a meaning.
        var treatments = propensity?.Events ?? [];
        var complete = model.Variables.Except(model.Formula.Variables).Concat(treatments).Concat(filled);
        var fixedFields = complete.SelectMany(variable => variable.Fields).ToHashSet();
        var fields = covariates.Except(filled).SelectMany(variable => variable.Fields).Distinct().Order();
        RowExpression[] columns = [.. fields.Select(field => model.Scope.Bind(model.Schema.Fields[field].Name))];
        var imputable = columns.Where(column => !fixedFields.Overlaps(column.Fields));
        Columns = [.. imputable.Select(column => ImputableColumn.Of(model.Scope, column, uses, covariates))];

        RowExpression[] own = [.. ColumnsOf(model.Formula)];
        var ofPropensity = propensity is null ? [] : ColumnsOf(propensity.Formula).Concat(treatments);
        Auxiliary = [.. ofPropensity.Concat(listed).ExceptBy(own.Select(KeyOf), KeyOf)];

        // A column that only a term of several columns reads, such as the height in a body mass index, predicts by itself too.
        var alone = columns.Where(column => !Array.Exists(covariates, variable => variable.Fields.SetEquals(column.Fields)));
        var strata = model.Strata?.Factors ?? [];
        RowExpression?[] design = [.. model.Formula.Offsets, .. model.RowFactors, .. strata, model.Survival?.Start];
        var predictors = own.Concat(Auxiliary).Concat(alone).Concat(design.OfType<RowExpression>());
        Predictors = [.. predictors.DistinctBy(KeyOf).OrderBy(KeyOf, StringComparer.Ordinal)];
    }

    /// <summary>The analysis model.</summary>
    public ModelAnalysis Model { get; }

    /// <summary>The number of imputations.</summary>
    public int Count { get; }

    /// <summary>The variables of the question's models that may lack values.</summary>
    public RowExpression[] Imputed { get; }

    /// <summary>The schema's columns that are imputed where they lack values.</summary>
    public ImputableColumn[] Columns { get; }

    /// <summary>The variables from which the models of the columns choose.</summary>
    public RowExpression[] Predictors { get; }

    /// <summary>The variables that the outcome's model has beyond the formula: those of a propensity model and of the key impute.</summary>
    public RowExpression[] Auxiliary { get; }

    /// <summary>Equal for questions that impute the same columns from the same variables.</summary>
    public string Key
    {
        get
        {
            var variables = Predictors.Concat(Model.Variables).Select(KeyOf).Distinct().Order(StringComparer.Ordinal);
            return $"{Count}\n{string.Join('\n', variables)}";
        }
    }

    /// <summary>A bound on the values of all rounds of a cycle.</summary>
    public long MaxValues
    {
        get
        {
            long features = 1 + Predictors.Sum(predictor => (long)Math.Max(1, predictor.Levels.Length));
            long ofOutcome = Model.MaxValues + ValuesOf(features + Math.Min(DesignMatrix.MaxColumns, Model.MaxValues));
            long ofColumns = Columns.Sum(column => ValuesOf(features * Math.Max(1, column.Categories.Length)));
            return Count * (ofOutcome + ofColumns);

            static long ValuesOf(long coefficients) =>
                LikelihoodSums.LengthOf((int)Math.Min(1_000, coefficients + (2 * NumberScale.MaxSegments)));
        }
    }

    /// <summary>Null if the question leaves incomplete rows out.</summary>
    /// <exception cref="ExpressionException">Its keys do not fit each other.</exception>
    public static Imputation? Of(ModelAnalysis model) =>
        model.Question switch
        {
            { Imputations: null, Impute: { } list } => throw new ExpressionException(list, "impute needs imputations, such as 20"),
            { Imputations: null } => null,
            { Imputations: < 2 or > MaxCount } => throw new ExpressionException("imputations", $"their number is from 2 to {MaxCount}"),
            { IsStrict: true } => throw new ExpressionException("imputations", "they need a project, a plan, or level audited"),
            { Weights: not null } => throw new ExpressionException("imputations", RefusalOf("a model with weights")),
            { Competing: not null } => throw new ExpressionException("imputations", RefusalOf("a Fine-Gray model")),
            { Imputations: { } count } => new Imputation(model, count),
        };

    /// <summary>The refusal of a kind of model whose imputation is not known to find the truth.</summary>
    public static string RefusalOf(string kind) =>
        $"imputation can bias {kind}, so it is not offered; leave imputations out to use the complete cases";

    /// <summary>A column's model first sums the rows that have it. The other sums of the chain are seen only by the server.</summary>
    public IEnumerable<Products> WeightsOf(Analysis analysis)
    {
        var columns = Array.ConvertAll(Columns, column => column.Values);
        RowExpression[] all = [.. analysis.Variables, .. columns];
        var further = columns.Where(column => !Array.Exists(Imputed, variable => variable.Fields.Overlaps(column.Fields)));
        var ofModels = columns.Select(column => new Products([], all) { Complete = [column] });
        return ofModels.Append(new Products([.. further.Chunk(1)], all));
    }

    private static string KeyOf(RowExpression variable) => variable.Key;

    /// <summary>The variables of the key impute that read a further column. One of the outcome would predict itself.</summary>
    private static IEnumerable<RowExpression> AuxiliaryOf(ModelAnalysis model)
    {
        var known = model.Variables.SelectMany(variable => variable.Fields).ToHashSet();
        var listed = model.Question.Impute is { } list ? model.ListOf(list) : [];
        return listed.Where(variable => !known.IsSupersetOf(variable.Fields));
    }

    /// <summary>A formula's variables, with the columns of its splines.</summary>
    private static IEnumerable<RowExpression> ColumnsOf(ModelFormula formula) =>
        formula.Variables.SelectMany(variable => formula.Splines.TryGetValue(variable.Key, out var spline) ? spline.Columns : [variable]);

    /// <summary>The variables that give blanks a meaning, as <c>coalesce(packs, 0)</c> does. A key spells out derived columns.</summary>
    private static RowExpression[] ReadingBlanks(RowExpression[] variables, Syntax[] uses, ExpressionScope scope)
    {
        var calls = uses.Where(use => use.Kind == SyntaxKind.Call && BlankReaders.Contains(use.Value));
        string[] keys = [.. calls.Select(call => scope.Bind(call).Key)];
        return Array.FindAll(variables, variable => keys.Any(key => variable.Key.Contains(key, StringComparison.Ordinal)));
    }
}
