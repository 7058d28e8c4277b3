using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Multiple imputation by chained equations (van Buuren, Flexible Imputation of Missing Data, 4.5), as a question states it. Its inputs are
/// in an order of their own, so that questions with the same columns and outcome have the same imputations.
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
        Count = count;
        Imputed = [.. model.Formula.Variables, .. model.Propensity?.Model.Formula.Variables ?? []];
        string?[] texts = [question.Impute, question.Formula, question.Derive, question.Propensity];
        Syntax[] uses = [.. texts.OfType<string>().SelectMany(ExpressionParser.ItemsOrNone).SelectMany(item => item.Descendants)];
        RowExpression[] covariates = [.. Imputed, .. question.Impute is { } list ? model.ListOf(list) : []];
        var filled = ReadingBlanks(covariates, uses, model.Scope);

        // An imputed value must change no outcome, stratum or weight, and no blank to which the question has given a meaning.
        var treatments = model.Propensity?.Model.Events ?? [];
        var complete = model.Variables.Except(model.Formula.Variables).Concat(treatments).Concat(filled);
        var fixedFields = complete.SelectMany(variable => variable.Fields).ToHashSet();
        var fields = covariates.Except(filled).SelectMany(variable => variable.Fields).Distinct().Order();
        var byFixing = fields.ToLookup(fixedFields.Contains, field => model.Scope.Bind(model.Schema.Fields[field].Name));
        Columns = [.. byFixing[false]];

        var ofFixed = byFixing[true].Select(column => InputOf(column).OnlyPredicting()).Concat(filled.Select(ImputationInput.Of));
        var others = OutcomeOf(model).Concat(DesignOf(model)).Concat(ofFixed).DistinctBy(input => input.Key);
        Inputs = [.. Columns.Select(InputOf), .. others.OrderBy(input => input.Key, StringComparer.Ordinal)];

        ImputationInput InputOf(RowExpression column) => ImputationInput.OfColumn(model.Scope, column, uses);
    }

    /// <summary>The number of imputations.</summary>
    public int Count { get; }

    /// <summary>The variables of the question's models that may lack values.</summary>
    public RowExpression[] Imputed { get; }

    /// <summary>The schema's columns that are imputed where they lack values.</summary>
    public RowExpression[] Columns { get; }

    /// <summary>One for each of <see cref="Columns"/>, and then the outcome, the design and the covariates that stay.</summary>
    public ImputationInput[] Inputs { get; }

    /// <summary>Equal for questions that impute alike.</summary>
    public string Key => $"{Count}\n{string.Join('\n', Inputs.Select(input => input.Key))}";

    /// <summary>A bound on the values of a round of the chain.</summary>
    public long MaxValues
    {
        get
        {
            long predictors = 1 + Inputs.Sum(input => (long)Math.Max(1, input.Levels));
            long equations = Inputs.Max(input => Math.Max(1, input.Levels - 1));
            int width = (int)Math.Min(predictors * equations, 1_000);
            return Math.Max(1 + ((long)Count * LikelihoodSums.LengthOf(width)), predictors * Inputs.Length);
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
            { Imputations: { } count } => new Imputation(model, count),
        };

    /// <summary>A column's model sums the rows that have it. Its other sums are seen only by the server.</summary>
    public IEnumerable<Products> WeightsOf(Analysis analysis)
    {
        RowExpression[] all = [.. analysis.Variables, .. Columns];
        var further = Columns.Where(column => !Array.Exists(Imputed, variable => variable.Fields.Overlaps(column.Fields)));
        var ofModels = Columns.Select(column => new Products([], all) { Complete = [column] });
        return ofModels.Append(new Products([.. further.Chunk(1)], all));
    }

    /// <summary>The variables that give blanks a meaning, as <c>coalesce(packs, 0)</c> does. A key spells out derived columns.</summary>
    private static RowExpression[] ReadingBlanks(RowExpression[] variables, Syntax[] uses, ExpressionScope scope)
    {
        var calls = uses.Where(use => use.Kind == SyntaxKind.Call && BlankReaders.Contains(use.Value));
        string[] keys = [.. calls.Select(call => scope.Bind(call).Key)];
        return Array.FindAll(variables, variable => keys.Any(key => variable.Key.Contains(key, StringComparison.Ordinal)));
    }

    private static IEnumerable<ImputationInput> OutcomeOf(ModelAnalysis model)
    {
        if (model.Survival is not { } times)
        {
            return [BinaryOutcome.IsOne(model.Outcome) ? ImputationInput.OfEvent(model.Outcome) : ImputationInput.Of(model.Outcome)];
        }

        var hazards = model.Events.Select(cause => ImputationInput.OfHazard(times with { Event = cause }, model.Strata!));
        return model.Events.Select(ImputationInput.OfEvent).Concat(hazards);
    }

    /// <summary>Strata, weights and offsets, and the treatment of propensity weights.</summary>
    private static IEnumerable<ImputationInput> DesignOf(ModelAnalysis model)
    {
        var treatments = model.Propensity?.Model.Events.Select(ImputationInput.OfEvent) ?? [];
        return model.Multipliers.Concat(model.Strata?.Factors ?? []).Select(ImputationInput.Of).Concat(treatments);
    }
}
