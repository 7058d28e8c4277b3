using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>One combination of the values in the key <c>at</c>.</summary>
/// <param name="Label">Its name in a result, such as <c>arm = drug, age = 60</c>.</param>
/// <param name="Values">The values by schema field.</param>
/// <param name="Reference">The index of the setting that differs only by having the first value of the first column.</param>
internal sealed record CovariateSetting(string Label, (int Field, double Value)[] Values, int Reference)
{
    /// <summary>A site's rows as if all had these values.</summary>
    public StudyRows ApplyTo(StudyRows rows) =>
        rows.With(Values.ToDictionary(set => set.Field, set => Enumerable.Repeat(set.Value, rows.Count).ToArray()));
}

/// <summary>Binds the key <c>at</c>: columns, each with some values or with all of its categories.</summary>
internal static class CovariateSettings
{
    private const int MaxSettings = 24;

    /// <summary>Every combination, the first column varying fastest. Empty if the question lacks the key.</summary>
    /// <exception cref="ExpressionException">The key does not fit the model.</exception>
    public static CovariateSetting[] Of(ModelAnalysis model)
    {
        if (model.Question.At is not { } text)
        {
            return [];
        }

        var items = model.Scope.Has(text) ? [Syntax.Keyword(text)] : ExpressionParser.ParseList(text, defines: true);
        var columns = Array.ConvertAll(items, item => ValuesOf(model, item));
        if (columns.DistinctBy(values => values[0].Field).Count() < columns.Length)
        {
            throw new ExpressionException(text, "at names a column twice; list its values together, as in age = c(50, 70)");
        }

        if (columns.Aggregate(1.0, (combinations, values) => combinations * values.Length) > MaxSettings)
        {
            throw new ExpressionException(text, $"at has more than {MaxSettings} combinations; list fewer values");
        }

        IEnumerable<SetValue[]> combinations = [Array.Empty<SetValue>()];
        foreach (var values in columns)
        {
            var earlier = combinations;
            combinations = values.SelectMany(_ => earlier, (next, before) => (SetValue[])[.. before, next]);
        }

        return [.. combinations.Select(SettingOf)];

        CovariateSetting SettingOf(SetValue[] values, int index)
        {
            string label = string.Join(", ", values.Select(set => set.Label));
            return new(label, Array.ConvertAll(values, set => (set.Field, set.Value)), index - (index % columns[0].Length));
        }
    }

    private static SetValue[] ValuesOf(ModelAnalysis model, Syntax item)
    {
        var name = item.IsOperator("=") ? item.Operands[0] : item;
        var column = name.Kind == SyntaxKind.Name ? model.Scope.Bind(name) : null;
        if (column?.UnchangedField is not { } field)
        {
            throw item.Error("at takes columns of the schema, as in arm, or with values, as in age = c(50, 70)");
        }

        var terms = model.Formula.Variables;
        var others = model.Variables.Except(terms).Except(model.Formula.Offsets);
        if (!terms.Any(ReadsColumn) || others.Any(ReadsColumn))
        {
            throw item.Error("at takes the columns of the formula's terms, unless the outcome, the strata or the weights use them too");
        }

        double[] values = name == item ? AllValues() : [.. item.Operands[1].Items.Select(ValueOf).Distinct()];
        return values is [] ? throw item.Error($"give its values, as in {name.Source} = c(50, 70)") : Array.ConvertAll(values, Labelled);

        bool ReadsColumn(RowExpression variable) => variable.Fields.Contains(field);

        double[] AllValues()
        {
            int categories = column.IsIndicator ? 2 : column.Levels.Length;
            return [.. Enumerable.Range(0, categories).Select(level => (double)level)];
        }

        double ValueOf(Syntax value)
        {
            bool isLogical = column.Type == FieldType.YesNo && value.Kind == SyntaxKind.Name;
            return column.HasLevels && !isLogical ? column.LevelOf(value) : ExpressionScope.DateOf(value) ?? model.Scope.Constant(value);
        }

        SetValue Labelled(double value)
        {
            string shown = column.HasLevels ? column.Levels[(int)value] : ResultTable.ExactTextOf(value);
            return new SetValue(field, value, $"{column.Name} = {shown}");
        }
    }

    private sealed record SetValue(int Field, double Value, string Label);
}
