using System.Text;
using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Disclosure;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// A statistical method, written as one sequential procedure that awaits sums over all sites. A <see cref="StudyReplay"/> runs it again
/// for each round, so it must be deterministic and await nothing else. The constructor only binds the question to its schema.
/// </summary>
internal abstract class Analysis
{
    protected Analysis(StudyQuestion question)
    {
        Question = question;
        Schema = TableSchema.Parse(Encoding.UTF8.GetBytes(question.Schema));
        Scope = new ExpressionScope(Schema);
        if (question.Derive is { } definitions)
        {
            Scope.Define(definitions);
        }

        Propensity = Propensity.Of(question, Scope);
    }

    public StudyQuestion Question { get; }

    public TableSchema Schema { get; }

    public ExpressionScope Scope { get; }

    /// <summary>The model of the weights, if any. Its fit reaches the method as <see cref="Study.Weighting"/>.</summary>
    public Propensity? Propensity { get; }

    /// <summary>The imputation of its missing values; null if incomplete rows are left out.</summary>
    public virtual Imputation? Imputation => null;

    /// <summary>The groups, such as patients with several rows, that minimum counts refer to; null for rows.</summary>
    public virtual RowExpression? Unit => null;

    /// <summary>The remedy if a person has several rows; null if the method makes no inference.</summary>
    public virtual string? AdviceOnRepeats => "Keep one row for each person with a filter.";

    /// <summary>Whether its intervals allow for the correlation of the rows of one <see cref="Unit"/>.</summary>
    public virtual bool AllowsForUnit => true;

    /// <summary>Every value that the method reads from a row.</summary>
    public abstract IEnumerable<RowExpression> Variables { get; }

    /// <summary>The variables without which a row is left out.</summary>
    public virtual IEnumerable<RowExpression> Required => Variables;

    /// <summary>The variables whose figures cover only the rows that have them, and so perhaps fewer sites than the cohort.</summary>
    public virtual RowExpression[] Described => [];

    /// <summary>The variables that must have at least two values.</summary>
    public virtual IEnumerable<RowExpression> Compared => [];

    /// <summary>The events, or the outcome if it is binary. Of survival times, the first is 0 in the censored rows.</summary>
    public virtual IEnumerable<RowExpression> Events => Survival is { } times ? [times.Event] : [];

    /// <summary>All rules on single values for which a site can refuse the question, apart from those of an imputation.</summary>
    public virtual IEnumerable<ValueRule> ValueRules
    {
        get
        {
            var computed = Variables.Where(variable => variable is { Column: null, HasLevels: false });
            List<ValueRule> rules = [.. computed.Select(ValueRule.Summable), .. RowFactors.Select(ValueRule.NonNegative)];
            if (Survival is { Time: var time, Event: var happened })
            {
                rules.Add(Question.PhTest == "log" ? ValueRule.Positive(time) : ValueRule.NonNegative(time));
                rules.AddRange(CompetingRisks.EventsOf(this).Prepend(happened).Select(ValueRule.Binary));
            }

            return rules;
        }
    }

    /// <summary>Weights and offsets. They can single out a row even if they are plain columns.</summary>
    public virtual IEnumerable<RowExpression> Multipliers => [];

    /// <summary>The numbers whose product is a row's weight, apart from propensity weights. A zero leaves the row out.</summary>
    public virtual IEnumerable<RowExpression> RowFactors => [];

    /// <summary>The variables whose groups the log compares with other questions: a computed category can act as a filter.</summary>
    public virtual IEnumerable<RowExpression> Groupings => Variables.Where(variable => variable is { HasLevels: true, Column: null });

    /// <summary>
    /// The products that the method sums, for <see cref="LoggedWeights"/>. By default, every variable is multiplied with every other.
    /// Case weights are among the <see cref="Multipliers"/>, and propensity weights are <see cref="Study.Weighting"/>.
    /// </summary>
    public virtual IEnumerable<Products> Weights => [new([.. Variables.Select(variable => new[] { variable })], [.. Variables])];

    /// <summary>The groups with an intercept or baseline of their own; null if the method pools all sites' rows.</summary>
    public virtual SiteStrata? Strata => null;

    /// <summary>The outcome, if it is a survival time.</summary>
    public virtual SurvivalOutcome? Survival => null;

    /// <summary>Whether its curves have the steps of <see cref="PooledCurves"/>.</summary>
    public virtual bool PoolsSteps => false;

    /// <summary>Whether the method screens, counts and reports its rows itself. Otherwise <see cref="StudyProcedure"/> does.</summary>
    public virtual bool CountsOwnRows => false;

    /// <summary>Whether the state keeps only the iterates of its one model, whose cross products may count small cells.</summary>
    public virtual bool HidesCrossProducts => false;

    /// <summary>Whether row weights are on one scale at all sites, so that other sites' rows can hide a heavy one.</summary>
    public virtual bool PoolsWeights => true;

    /// <summary>An upper bound on the numbers that a round asks for.</summary>
    public abstract long MaxValues { get; }

    /// <exception cref="ExpressionException">The question does not fit its schema.</exception>
    public static Analysis Of(StudyQuestion question) =>
        question.Task switch
        {
            TableOne.Name => new TableOne(question),
            GlmAnalysis.Name => new GlmAnalysis(question),
            TargetRegression.Name => new TargetRegression(question),
            SurvivalAnalysis.Name => new SurvivalAnalysis(question),
            CoxAnalysis.Name => new CoxAnalysis(question),
            ValidationAnalysis.Name => new ValidationAnalysis(question),
            _ => throw StudyState.Invalid(),
        };

    /// <summary>Asks for the sums that no imputed value enters, so that all imputations share them.</summary>
    public virtual Task BeginAsync(Study study) => Task.CompletedTask;

    /// <summary>Asks for the method's sums, and returns its findings. The task stays incomplete if a sum is missing.</summary>
    /// <exception cref="StudyRefusal">The data do not allow an answer.</exception>
    public abstract Task<StudyFindings> RunAsync(Study study);

    /// <summary>A site's rows for the next round, given those of the previous one. By default they are the cohort's.</summary>
    public virtual RowSelection Select(Study study, OwnerTable table, QueryLog log, RoundOrder order, RowSelection? previous)
    {
        if (previous is not null)
        {
            return previous;
        }

        var rows = new StudyRows(table, study.Cohort, log.Noise);
        var fields = study.Cohort.Fields;
        var level = Question.IsStrict ? Protection.Strict : Protection.Audited;
        var conditions = Question.IsStrict ? [] : Scope.Conditions.Where(condition => condition.Fields.IsSubsetOf(fields));
        var query = new TableQuery(level, $"{Question}", Question.MinRows, table, fields, rows.Used)
        {
            Subsets = [.. Groupings.UnionBy(conditions, grouping => grouping.Key).SelectMany(rows.GroupsOf)],
        };
        return new RowSelection(rows, query, rows.DigestOf($"{Question}", fields));
    }

    /// <summary>The ascending times of a key.</summary>
    /// <exception cref="ExpressionException">They are too many, or one is negative.</exception>
    public double[] TimesOf(string? list)
    {
        if (list is { Length: > ExpressionParser.MaxLength })
        {
            string limits = $"{SurvivalAnalysis.MaxTimes} times, in at most {ExpressionParser.MaxLength} characters";
            throw new ExpressionException(list, $"list at most {limits}");
        }

        var items = list is null ? [] : ExpressionParser.ParseList(list).SelectMany(item => item.Items);
        double[] times = [.. items.Select(Scope.Constant).Distinct().Order()];
        return times is [< 0, ..] or { Length: > SurvivalAnalysis.MaxTimes }
            ? throw new ExpressionException(list!, $"list at most {SurvivalAnalysis.MaxTimes} times, none of them negative")
            : times;
    }

    /// <summary>Binds a comma-separated list.</summary>
    public RowExpression[] ListOf(string list)
    {
        // A column's name need not be a valid expression.
        string[] names = list.Split(',', StringSplitOptions.TrimEntries);
        if (names.All(IsColumn))
        {
            return Array.ConvertAll(names, Scope.Bind);
        }

        return Array.ConvertAll(ExpressionParser.ParseList(list), Scope.Bind);

        bool IsColumn(string name) => Schema.Fields.Any(field => field.Name == name);
    }
}

/// <summary>The return value of a finished <see cref="Analysis"/>.</summary>
/// <param name="Study">The study that it was given, or a copy with the counts if it counts its own rows.</param>
/// <param name="Result">The tables, figures and notes for the analyst.</param>
internal record StudyFindings(Study Study, TaskResult Result)
{
    /// <summary>The effect of a model's first term; null if it cannot be compared between subgroups.</summary>
    public ExposureEffect? Exposure { get; init; }

    /// <summary>The figures that each site can compute on its own rows; null if the question has none.</summary>
    public SiteAnalysis? BySite { get; init; }

    /// <summary>The model behind the result; null for any other method.</summary>
    public FittedModel? Fitted { get; init; }
}

/// <summary>Sums of each term times each value, over the cohort's rows that also have <see cref="Complete"/>.</summary>
internal sealed record Products(RowExpression[][] Terms, RowExpression[] Values)
{
    public RowExpression[] Complete { get; init; } = [];

    /// <inheritdoc cref="WeightSet.Groups"/>
    public WeightGroups? Groups { get; init; }
}

/// <summary>Ends a question without a result. The message gives the cause and a way out.</summary>
internal sealed class StudyRefusal(string message) : Exception(message)
{
    /// <summary>Whether a fit has found no maximum at which all sites give their sums.</summary>
    public bool IsOfConvergence { get; init; }
}
