using System.Collections.Immutable;
using System.Globalization;

namespace DemoFl.Tables.Expressions;

/// <summary>Resolves names against a schema and derived columns, and type-checks expressions.</summary>
internal sealed class ExpressionScope(TableSchema schema)
{
    /// <summary>Bounds the work per row: derived columns that use each other could otherwise double it with each definition.</summary>
    private const int MaxExpandedLength = 4 * ExpressionParser.MaxLength;

    private readonly OrderedDictionary<string, RowExpression> _derived = [];
    private readonly OrderedDictionary<string, RowExpression> _conditions = [];

    /// <summary>Every computed condition or category that has been bound, also inside another expression. Each can select rows.</summary>
    public RowExpression[] Conditions => [.. _conditions.Values];

    /// <summary>The derived columns, in the order of their definitions.</summary>
    public IEnumerable<RowExpression> Derived => _derived.Values;

    /// <summary>Every column that an expression may use: the schema's, then the derived ones.</summary>
    public IEnumerable<RowExpression> Columns =>
        schema.Fields.Where((f, i) => i != schema.Identifier && f.Type != FieldType.Text).Select(f => Bind(f.Name)).Concat(Derived);

    /// <summary>Adds derived columns, written <c>name = expression; ...</c>. Each may use those before it.</summary>
    /// <exception cref="ExpressionException">A definition is invalid, or its name is taken.</exception>
    public void Define(string definitions)
    {
        foreach (var definition in ExpressionParser.ParseList(definitions, defines: true))
        {
            if (
                definition
                is not { Kind: SyntaxKind.Operator, Value: "=", Operands: [{ Kind: SyntaxKind.Name, Value: var name }, var body] }
            )
            {
                throw definition.Error("write a derived column as name = expression");
            }

            if (IndexOf(name) >= 0 || !_derived.TryAdd(name, Bind(body) with { Name = name }))
            {
                throw definition.Error($"there is already a column '{name}'; choose another name");
            }
        }
    }

    /// <exception cref="ExpressionException">The expression is malformed or ill-typed.</exception>
    public RowExpression Bind(string text) =>
        IndexOf(text) >= 0 ? Named(new Syntax(SyntaxKind.Name, text, text)) : Bind(ExpressionParser.Parse(text));

    /// <exception cref="ExpressionException">The expression is ill-typed.</exception>
    public RowExpression Bind(Syntax syntax)
    {
        var bound = syntax switch
        {
            { Kind: SyntaxKind.Name } => Named(syntax),
            { Kind: SyntaxKind.Call, Value: "I", Operands: [var inner] } => Bind(inner) with { Name = syntax.Source },
            _ => Compute(syntax) with
            {
                Name = syntax.Source,
                Source = syntax.Source,
                Key = KeyOf(syntax),
                Fields = FieldsOf(syntax),
                Column = null,
            },
        };
        if (bound is { HasLevels: true, Column: null, Fields.IsEmpty: false })
        {
            _conditions.TryAdd(bound.Key, bound);
        }

        return bound.Key.Length <= MaxExpandedLength ? bound : throw syntax.Error("it is too long once derived columns are written out");
    }

    /// <summary>Binds a variable whose values only say which rows belong together. It may be the key column or free text.</summary>
    /// <exception cref="ExpressionException">The expression is malformed or ill-typed.</exception>
    public RowExpression BindGroup(string text) =>
        IndexOf(text) is >= 0 and int index && !schema.Fields[index].IsExcluded ? ColumnAt(index) : Bind(text);

    /// <summary>Whether the schema or a definition has a column of this name.</summary>
    public bool Has(string name) => _derived.ContainsKey(name) || IndexOf(name) >= 0;

    /// <summary>The value of an expression without columns, such as <c>365 / 12</c>.</summary>
    /// <exception cref="ExpressionException">It is no constant number.</exception>
    public double Constant(Syntax syntax) =>
        Bind(syntax) is { Fields.IsEmpty: true, IsNumeric: true } constant && constant.Evaluate([]) is var value and not double.NaN
            ? value
            : throw syntax.Error("expected a constant number");

    private RowExpression Compute(Syntax syntax) =>
        syntax.Kind switch
        {
            SyntaxKind.Number => double.Parse(syntax.Value, CultureInfo.InvariantCulture) is var value && double.IsFinite(value)
                ? new RowExpression(double.IsInteger(value) ? FieldType.Integer : FieldType.Number, _ => value)
                : throw syntax.Error("the number is too large"),
            SyntaxKind.Text => DateOnly.TryParseExact(syntax.Value, "yyyy-MM-dd", out var date)
                ? new RowExpression(FieldType.Date, _ => date.DayNumber - DateOnly.FromDateTime(DateTime.UnixEpoch).DayNumber)
                : throw syntax.Error("a text must be a date such as \"2020-01-31\", or be compared with a categorical column"),
            SyntaxKind.Call => ExpressionFunctions.Bind(this, syntax),
            _ => ExpressionOperators.Bind(this, syntax),
        };

    private RowExpression Named(Syntax name)
    {
        if (_derived.TryGetValue(name.Value, out var derived))
        {
            return derived;
        }

        int index = IndexOf(name.Value);
        if (index < 0)
        {
            var known = Columns.Select(column => column.Name);
            return bool.TryParse(name.Value, out bool truth)
                ? new RowExpression(FieldType.YesNo, _ => truth ? 1 : 0)
                {
                    Name = name.Value,
                    Source = name.Value,
                    Key = $"{truth}",
                }
                : throw name.Error($"there is no such column (a category needs quotes); known are {string.Join(", ", known)}");
        }

        var field = schema.Fields[index];
        if (index == schema.Identifier)
        {
            throw name.Error("the key column identifies people, and cannot be used");
        }

        if (field.Type == FieldType.Text)
        {
            throw name.Error("free text and excluded columns cannot be used");
        }

        return ColumnAt(index);
    }

    private RowExpression ColumnAt(int index)
    {
        var field = schema.Fields[index];
        return new RowExpression(field.Type, RowExpression.ValueOf(index))
        {
            Name = field.Name,
            Source = field.Name,
            Key = $"#{index}",
            Fields = [index],
            Column = field,
            Levels = field.HasLevels ? field.Levels : [],
        };
    }

    private int IndexOf(string name) => Enumerable.Range(0, schema.Fields.Length).FirstOrDefault(i => schema.Fields[i].Name == name, -1);

    private RowExpression? ColumnOf(Syntax syntax) => syntax.Kind == SyntaxKind.Name && Has(syntax.Value) ? Named(syntax) : null;

    /// <summary>The length prefix keeps a text from imitating other nodes.</summary>
    private string KeyOf(Syntax syntax) =>
        ColumnOf(syntax)?.Key
        ?? (
            syntax.Kind == SyntaxKind.Text
                ? $"'{syntax.Value.Length}:{syntax.Value}"
                : $"{syntax.Value}({string.Join(',', syntax.Operands.Select(KeyOf))})"
        );

    private ImmutableSortedSet<int> FieldsOf(Syntax syntax) => ColumnOf(syntax)?.Fields ?? [.. syntax.Operands.SelectMany(FieldsOf)];
}
