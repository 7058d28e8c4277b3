using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Refuses risks and curves that would take another outcome for censoring without being told to, as <c>status == "relapse"</c> does with
/// deaths. That overstates a risk, whereas a cause-specific hazard ratio is right. The schema lists a column's categories, so those are
/// judged when a job is made. It does not list the codes of a number, so each site counts its persons with an
/// undeclared one, and the total decides.
/// </summary>
internal sealed class OtherCauses
{
    /// <summary>So many persons make a value a code. It is not min-rows, which an analyst could vary until it shows a count.</summary>
    public const int PersonsOfCode = 10;

    /// <summary>The most frequent values of a number that are judged one by one.</summary>
    private const int MaxCodes = 10;

    private const int NamesShown = 5;

    private readonly TableSchema _schema;
    private readonly SurvivalOutcome _outcome;

    /// <summary>The competing events that read a column of the event. Others say nothing about its categories.</summary>
    private readonly RowExpression[] _competing;

    private readonly RowExpression[] _censoring;

    /// <summary>The filter's conditions on the event's columns.</summary>
    private readonly RowExpression[] _filters;

    private OtherCauses(Analysis analysis, SurvivalOutcome outcome)
    {
        var fields = outcome.Event.Fields;
        _schema = analysis.Schema;
        _outcome = outcome;
        _competing = Array.FindAll(CompetingRisks.EventsOf(analysis), cause => cause.Fields.Overlaps(fields));
        _censoring = analysis.Question.Censoring is { } list ? Array.ConvertAll(analysis.ListOf(list), BinaryOutcome.Require) : [];
        var conditions = new RepresentativeRows(analysis).Conjuncts().Select(analysis.Scope.Bind);
        _filters = [.. conditions.Where(condition => condition.Fields.IsSubsetOf(fields))];
        if (Array.Find(_censoring, condition => condition.Fields.IsEmpty || !condition.Fields.IsSubsetOf(fields)) is { } unrelated)
        {
            throw new ExpressionException(unrelated.Name, "censoring takes conditions on the columns of the formula's event");
        }

        double[][] rows = SyntheticRows.Of(_schema, ReadFields);
        foreach (var condition in _censoring)
        {
            double[][] named = Array.FindAll(rows, row => condition.Evaluate(row) == 1);
            if (named is not [] && Array.TrueForAll(named, row => IsEvent(row) || AnyHolds(_competing, row)))
            {
                throw new ExpressionException(condition.Name, "these rows have the event or a competing one; remove them from censoring");
            }
        }
    }

    /// <summary>The event's columns. The time is among them if follow-up is cut off, and has no outcomes.</summary>
    private IEnumerable<int> Fields => _outcome.Event.Fields.Except(_outcome.Time.Fields);

    private int[] Numbers => [.. Fields.Where(number => _schema.Fields[number].IsNumeric)];

    private IEnumerable<int> ReadFields => _competing.Prepend(_outcome.Event).SelectMany(cause => cause.Fields);

    /// <summary>Judges the schema's categories.</summary>
    /// <exception cref="ExpressionException">One is declared neither as competing nor as censoring.</exception>
    public static void RequireDeclared(Analysis analysis)
    {
        if (Of(analysis) is not { } causes || causes.Undeclared(causes.Categories()) is not [var first, ..] undeclared)
        {
            return;
        }

        string conditions = Prose.List(undeclared.Select(causes.ConditionOf), NamesShown);
        throw new ExpressionException(
            causes._outcome.Event.Name,
            $"rows with {conditions} would count as censored, which overstates the risk if that outcome precludes the event; "
                + $"if it does, add {causes.ConditionOf(first)} to the key competing, and otherwise to the key censoring"
        );
    }

    /// <summary>
    /// A site's persons whose code is declared neither as competing nor as censoring, up to <see cref="PersonsOfCode"/>. The filter selects
    /// no rows for this, so a refusal cannot be aimed at a person.
    /// </summary>
    public static int CountUndeclared(StudyQuestion question, OwnerTable table)
    {
        // The conditions that are bound here count no rows, so they stay out of the scope from which a site logs its sets.
        if (Of(Analysis.Of(question)) is not { Numbers: not [] } causes)
        {
            return 0;
        }

        var values = causes.Categories();
        foreach (int field in causes.Numbers)
        {
            double[] column = table[field];
            var byCode = table.All.Where(row => !double.IsNaN(column[row])).GroupBy(row => column[row]);
            var ranked = byCode.OrderByDescending(rows => rows.Count()).ToList();
            bool selectsCodes = causes.SelectsCodesOf(field);
            if (PersonsIn(ranked.Skip(MaxCodes).SelectMany(rows => rows)) >= PersonsOfCode)
            {
                if (selectsCodes && causes._censoring is [])
                {
                    return PersonsOfCode;
                }

                continue;
            }

            var judged = ranked.Take(MaxCodes).Where(rows => selectsCodes || IsFrequent(rows));
            double[] codes = [.. judged.Select(rows => rows.Key)];
            if (codes is not [] && (selectsCodes || Array.TrueForAll(codes, double.IsInteger)))
            {
                values[field] = codes;
            }
        }

        var further = causes.Further(values);
        var concerned = table.All.Where(row => Array.Exists(further, outcome => table[outcome.Field][row] == outcome.Value));
        return Math.Min(PersonsOfCode, PersonsIn(concerned));

        bool IsFrequent(IEnumerable<int> rows) => PersonsIn(rows) >= PersonsOfCode;

        int PersonsIn(IEnumerable<int> rows) => table.Persons?.CountIn(rows) ?? rows.Count();
    }

    /// <summary>The refusal of a question whose sites together have enough such persons.</summary>
    public static StudyRefusal RefusalOfCodes(StudyQuestion question)
    {
        if (Of(Analysis.Of(question)) is not { Numbers: [var first, ..] } causes)
        {
            throw StudyState.Invalid();
        }

        string names = string.Join(" or ", causes.Numbers.Select(field => $"'{causes._schema.Fields[field].Name}'"));
        return new StudyRefusal(
            $"{names} has further codes that would count as censored, which overstates the risk if they preclude the event; "
                + $"name each in the key competing or censoring, with a condition such as {causes._schema.Fields[first].Name} == CODE"
        );
    }

    /// <summary>Null if the result does not depend on why a row is without the event.</summary>
    private static OtherCauses? Of(Analysis analysis)
    {
        bool isCauseSpecific = analysis is not SurvivalAnalysis && analysis.Question is { At: null, Competing: null, Censoring: null };
        return analysis.Survival is { } outcome && !isCauseSpecific ? new OtherCauses(analysis, outcome) : null;
    }

    private static bool AnyHolds(RowExpression[] conditions, double[] row) => conditions.Any(condition => condition.Evaluate(row) == 1);

    private Dictionary<int, double[]> Categories()
    {
        var categorical = Fields.Where(field => _schema.Fields[field].HasLevels);
        return categorical.ToDictionary(field => field, IndicesOf);

        double[] IndicesOf(int field) => [.. _schema.Fields[field].Levels.Select((_, i) => (double)i)];
    }

    /// <summary>The values that rule out the event, and whose meaning neither the question nor their words give.</summary>
    private Outcome[] Undeclared(Dictionary<int, double[]> values)
    {
        double[][] rows = SyntheticRows.Of(_schema, ReadFields, values);
        Outcome[] all = [.. values.SelectMany(column => column.Value, (column, value) => new Outcome(column.Key, value))];

        // A plain column has only the event and its absence. Without any event, the rows have missed a constant of another column.
        bool missesEvent = Fields.Count() > 1 && !all.Any(outcome => RowsWith(outcome).Any(IsEvent));
        if (_outcome.Event.Column is not null || missesEvent)
        {
            return [];
        }

        Outcome[] censored = [.. all.Where(outcome => RowsWith(outcome).Any(PassesFilter) && !RowsWith(outcome).Any(IsDeclared))];

        // With %in%, the blanks may be the censored rows.
        bool areBlanksCensored = values.Keys.Any(IsBlankCensored);
        if (censored is [var only] && !AtRiskLabels.NamesEnding(LabelOf(only)) && _censoring is [] && !areBlanksCensored)
        {
            // Some value has to stand for the rows that are still at risk.
            return [];
        }

        return Array.FindAll(censored, outcome => !IsAtRisk(outcome));

        bool IsBlankCensored(int field) => RowsWith(new(field, double.NaN)).All(row => _outcome.Event.Evaluate(row) == 0);

        IEnumerable<double[]> RowsWith(Outcome outcome) => rows.Select(row => SyntheticRows.With(row, outcome.Field, outcome.Value));
    }

    /// <summary>The undeclared values, without the first if it alone would stand for censoring, as beside a typing error.</summary>
    /// <param name="values">Each field's values, the most frequent first.</param>
    private Outcome[] Further(Dictionary<int, double[]> values)
    {
        var undeclared = Undeclared(values);
        if (undeclared is not [_, .. var rarer] || rarer is [])
        {
            return undeclared;
        }

        var withoutRarer = values.ToDictionary(column => column.Key, column => Without(column.Key, column.Value));
        return Undeclared(withoutRarer) is [] ? rarer : undeclared;

        double[] Without(int field, double[] own) => Array.FindAll(own, value => !rarer.Contains(new Outcome(field, value)));
    }

    /// <summary>Whether the event needs certain integers in a field, and not a range.</summary>
    private bool SelectsCodesOf(int field)
    {
        double[] extremes = [double.MinValue, double.MaxValue];
        double[][] rows = SyntheticRows.Of(_schema, _outcome.Event.Fields);
        var others = rows.SelectMany(OtherValues, (row, value) => SyntheticRows.With(row, field, value));
        return !others.Any(IsEvent);

        IEnumerable<double> OtherValues(double[] row) => extremes.Append(row[field] + 0.5);
    }

    private bool IsEvent(double[] row) => _outcome.Event.Evaluate(row) == 1;

    private bool IsDeclared(double[] row) => IsEvent(row) || AnyHolds(_competing, row) || AnyHolds(_censoring, row);

    private bool PassesFilter(double[] row) => _filters.All(condition => condition.Evaluate(row) == 1);

    private bool IsAtRisk(Outcome outcome)
    {
        var field = _schema.Fields[outcome.Field];
        return field.Type == FieldType.Category ? AtRiskLabels.Includes(LabelOf(outcome), field.Levels) : outcome.Value == 0;
    }

    private string LabelOf(Outcome outcome) =>
        _schema.Fields[outcome.Field] is { HasLevels: true } field ? field.Levels[(int)outcome.Value] : "";

    private string ConditionOf(Outcome outcome) => $"{_schema.Fields[outcome.Field].Name} == \"{LabelOf(outcome)}\"";

    /// <summary>A category's index, or a code, in one field.</summary>
    private readonly record struct Outcome(int Field, double Value);
}
