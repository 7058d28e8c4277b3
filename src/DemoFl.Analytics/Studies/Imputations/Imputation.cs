using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Multiple imputation by chained equations (van Buuren, Flexible Imputation of Missing Data, 4.5), as a question states it. Its inputs are
/// in an order of their own, so that questions with the same columns and outcome have the same imputations.
/// </summary>
internal sealed class Imputation
{
    public const int MaxCount = 100;

    private Imputation(ModelAnalysis model, int count)
    {
        var question = model.Question;
        Count = count;
        Imputed = [.. model.Formula.Variables, .. model.Propensity?.Model.Formula.Variables ?? []];
        RowExpression[] complete = [.. model.Variables.Except(model.Formula.Variables), .. model.Propensity?.Model.Events ?? []];
        var listed = question.Impute is { } list ? model.ListOf(list) : [];
        var fields = Imputed
            .Concat(listed)
            .SelectMany(variable => variable.Fields)
            .Except(complete.SelectMany(variable => variable.Fields));
        string?[] texts = [question.Impute, question.Formula, question.Derive, question.Propensity];
        Syntax[] uses = [.. texts.OfType<string>().SelectMany(ExpressionParser.ItemsOrNone).SelectMany(item => item.Descendants)];
        Columns = [.. fields.Order().Select(field => model.Scope.Bind(model.Schema.Fields[field].Name))];
        var others = OutcomeOf(model).Concat(DesignOf(model)).DistinctBy(input => input.Key);
        var ofColumns = Columns.Select(column => ImputationInput.OfColumn(model.Scope, column, uses));
        Inputs = [.. ofColumns, .. others.OrderBy(input => input.Key, StringComparer.Ordinal)];
    }

    /// <summary>The number of imputations.</summary>
    public int Count { get; }

    /// <summary>The variables of the question's models that may lack values.</summary>
    public RowExpression[] Imputed { get; }

    /// <summary>The schema's columns that are imputed where they lack values.</summary>
    public RowExpression[] Columns { get; }

    /// <summary>One for each of <see cref="Columns"/>, and then the outcome and the design.</summary>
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
