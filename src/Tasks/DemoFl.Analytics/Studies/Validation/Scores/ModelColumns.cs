using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Finds a model's columns among a question's, derived ones included. Columns and categories are matched by name, so that a model can be
/// validated on tables with another schema.
/// </summary>
/// <param name="model">The schema that the model was fitted with.</param>
/// <param name="scope">The question's columns.</param>
internal sealed class ModelColumns(TableSchema model, ExpressionScope scope)
{
    /// <summary>The question's column for a field of the model.</summary>
    /// <exception cref="ExpressionException">There is none.</exception>
    public RowExpression ColumnOf(int field)
    {
        string name = model.Fields[field].Name;
        if (!scope.Has(name))
        {
            throw new ExpressionException(
                name,
                "the model needs this column; add it to the schema or to derive, or set outcome if it is the outcome"
            );
        }

        return scope.Bind(new Syntax(SyntaxKind.Name, name, name));
    }

    /// <summary>The same with the model's numbers of categories. An unknown one is its <c>rareAs</c>, or missing.</summary>
    /// <exception cref="ExpressionException">There is none, or it has another type.</exception>
    public RowExpression InputOf(int field)
    {
        var column = ColumnOf(field);
        var own = model.Fields[field];
        int[] codes = [.. column.Levels.Select(level => IndexOf(own, level))];
        bool isSame = own.Type switch
        {
            FieldType.Category => codes.Any(code => code >= 0),
            FieldType.YesNo => column.IsIndicator || codes.Any(code => code >= 0),
            FieldType.Date => column.Type == FieldType.Date,
            _ => column.IsNumeric,
        };
        if (!isSame)
        {
            string kind = own switch
            {
                { HasLevels: true } => $"the categories {string.Join(", ", own.Levels)}",
                { IsNumeric: true } => "a number",
                _ => "a date",
            };
            throw new ExpressionException(own.Name, $"the model needs {kind} here; give the column that type in the schema");
        }

        int rare = own.RareAs is { } category ? IndexOf(own, category) : -1;
        int[] read = Array.ConvertAll(codes, code => code >= 0 ? code : rare);
        return IsMatchedByName(own, column) ? RareCategories.Recode(column, level => read[level], own.Levels) : column;
    }

    /// <summary>A finding for each field whose rows may have a category for which the model has no rule.</summary>
    public IEnumerable<Diagnostic> UnknownCategories(IEnumerable<int> fields, RepresentativeRows rows)
    {
        foreach (int field in fields.Distinct())
        {
            var own = model.Fields[field];
            string[] unknown = own.RareAs is null ? UnknownOf(field) : [];
            if (unknown is not [] && rows.KeptLevelsOf(ColumnOf(field)) is { } kept)
            {
                unknown = [.. unknown.Intersect(kept)];
            }

            if (unknown is not [])
            {
                yield return StudyCodes.CategoriesUnknownToModel.Of(
                    own.Name,
                    $"The model does not know {Quoted(unknown)} of '{own.Name}', only {Quoted(own.Levels)}. "
                        + "Name the categories as the model does, or leave those rows out with where."
                );
            }
        }
    }

    /// <summary>A warning for each field that has a unit in only one schema, unless its name gives the same.</summary>
    public IEnumerable<Diagnostic> UnitWarningsFor(IEnumerable<int> fields)
    {
        foreach (int field in fields.Distinct())
        {
            var own = model.Fields[field];
            var other = ColumnOf(field).Column;
            if (!own.IsNumeric || other is null || (own.Unit is null) == (other.Unit is null))
            {
                continue;
            }

            string unit = own.Unit ?? other.Unit!;
            if (QuantityText.AreSame(unit, UnitName.Of(own.Name).Unit))
            {
                continue;
            }

            string schema = own.Unit is null ? "this job's" : "the model's";
            yield return StudyCodes.UnitInOneSchema.Of(
                own.Name,
                $"Only {schema} schema gives '{own.Name}' a unit, '{unit}'. If the other means "
                    + "another unit, the predictions are wrong. Check that, and make the column's \"unit\" in this job's schema as in the "
                    + "model's."
            );
        }
    }

    /// <exception cref="ExpressionException">Both schemas give the column a unit, and those differ.</exception>
    public void RequireUnit(int field)
    {
        string? own = model.Fields[field].Unit;
        string? other = ColumnOf(field).Column?.Unit;
        if (own is not null && other is not null && !QuantityText.AreSame(own, other))
        {
            throw new ExpressionException(
                model.Fields[field].Name,
                $"the model needs the unit '{own}' here, not '{other}'; give the column that unit in the schema, and map the tables to it"
            );
        }
    }

    /// <summary>Rows with a renamed outcome would count as missing, and the measures would be those of the other outcomes alone.</summary>
    /// <exception cref="ExpressionException">Each schema has a category that the other lacks.</exception>
    public void RequireOutcome(int field)
    {
        var own = model.Fields[field];
        string[] absent = [.. own.Levels.Except(ColumnOf(field).Levels, StringComparer.OrdinalIgnoreCase)];
        if (absent is not [] && UnknownOf(field) is { Length: > 0 } unknown)
        {
            throw new ExpressionException(
                own.Name,
                $"the model's outcome has the category {Quoted(absent)}, and the schema has {Quoted(unknown)}; set outcome"
            );
        }
    }

    /// <summary>Turns a function of the model's rows into one of the question's. The result has no text that binds to it.</summary>
    public RowExpression Adapt(RowExpression variable)
    {
        (int Field, RowExpression Value)[] inputs = [.. variable.Fields.Select(field => (field, InputOf(field)))];
        return variable with
        {
            Evaluate = row =>
            {
                double[] values = new double[variable.Fields.Max + 1];
                foreach (var (field, input) in inputs)
                {
                    values[field] = input.Evaluate(row);
                }

                return variable.Evaluate(values);
            },
            Key = $"of the model: {variable.Key}",
            Source = "",
            Fields = [.. inputs.SelectMany(input => input.Value.Fields)],
        };
    }

    private static string Quoted(IEnumerable<string> categories) => string.Join(", ", categories.Select(category => $"'{category}'"));

    private string[] UnknownOf(int field)
    {
        var own = model.Fields[field];
        var column = ColumnOf(field);
        if (!IsMatchedByName(own, column))
        {
            return [];
        }

        return [.. column.Levels.Where(level => IndexOf(own, level) < 0)];
    }

    private static bool IsMatchedByName(SchemaField field, RowExpression column) =>
        field.Type == FieldType.Category || (field.HasLevels && !column.IsIndicator);

    private static int IndexOf(SchemaField field, string category) =>
        field.Levels.IndexOf(category) is >= 0 and int exact ? exact : field.Levels.IndexOf(category, 0, StringComparer.OrdinalIgnoreCase);
}
