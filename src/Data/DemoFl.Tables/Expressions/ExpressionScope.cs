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

    /// <summary>Functions look at an argument more than once, which would double the work with each level of nesting.</summary>
    private readonly Dictionary<Syntax, RowExpression> _bound = new(ReferenceEqualityComparer.Instance);

    /// <summary>Every computed condition or category that has been bound, also inside another expression. Each can select rows.</summary>
    public RowExpression[] Conditions => [.. _conditions.Values];

    /// <summary>The derived columns, in the order of their definitions.</summary>
    public IEnumerable<RowExpression> Derived => _derived.Values;

    /// <summary>Every column that an expression may use: the schema's, then the derived ones.</summary>
    public IEnumerable<RowExpression> Columns
    {
        get
        {
            var usable = schema.Fields.Where((f, i) => i != schema.Identifier && f.Type != FieldType.Text);
            return usable.Select(f => Bind(f.Name)).Concat(Derived);
        }
    }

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
        if (_bound.TryGetValue(syntax, out var known))
        {
            return known;
        }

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
        if (bound is { Column: null, Fields.IsEmpty: false } && (bound.HasLevels || bound.IsLogical))
        {
            _conditions.TryAdd(bound.Key, bound);
        }

        if (bound.Key.Length > MaxExpandedLength)
        {
            throw syntax.Error("it is too long once derived columns are written out");
        }

        _bound[syntax] = bound;
        return bound;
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

    /// <summary>The value of an option such as <c>right = FALSE</c>, or its default if it is not given.</summary>
    /// <exception cref="ExpressionException">It is no constant.</exception>
    public bool Flag(Syntax? option, bool preset) => option is null ? preset : Constant(option) != 0;

    /// <summary>The days since 1970 of a text such as <c>"2020-01-31"</c>; null for any other node.</summary>
    public static double? DateOf(Syntax syntax) =>
        syntax.Kind == SyntaxKind.Text && DateOnly.TryParseExact(syntax.Value, "yyyy-MM-dd", out var date)
            ? date.DayNumber - DateFunctions.Epoch.DayNumber
            : null;

    /// <summary>Whether a node is <c>NA</c>, and no column has that name.</summary>
    public bool IsMissing(Syntax syntax) => syntax.Kind == SyntaxKind.Name && Keywords.IsMissing(syntax.Value) && !Has(syntax.Value);

    private static RowExpression NumberOf(Syntax literal)
    {
        double value = double.Parse(literal.Value, CultureInfo.InvariantCulture);
        return double.IsFinite(value) ? RowExpression.Constant(value) : throw literal.Error("the number is too large");
    }

    private RowExpression Compute(Syntax syntax) =>
        syntax.Kind switch
        {
            SyntaxKind.Number => NumberOf(syntax),
            SyntaxKind.Text when DateOf(syntax) is { } days => new RowExpression(FieldType.Date, _ => days),
            SyntaxKind.Text => throw syntax.Error(
                "a text must be a date such as \"2020-01-31\", be compared with a categorical column, or be a value of ifelse or case_when"
            ),
            SyntaxKind.Argument => throw syntax.Error($"the argument '{syntax.Value}' is not supported here"),
            SyntaxKind.Call when Shorthands.Expand(this, syntax) is { } expanded => Compute(expanded),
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
            return Keywords.Bind(name) ?? throw NoSuchColumn(name);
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

    private ExpressionException NoSuchColumn(Syntax name)
    {
        if (name.ComparedIn is { } function)
        {
            return name.Error(Signature.Of(function)!.OnComparison(name.Value));
        }

        string known = string.Join(", ", Columns.Select(column => column.Name));
        return name.Error($"there is no such column (a category needs quotes); known are {known}");
    }

    private RowExpression ColumnAt(int index)
    {
        var field = schema.Fields[index];
        var column = new RowExpression(field.Type, RowExpression.ValueOf(index))
        {
            Name = field.Name,
            Source = field.Name,
            Key = $"#{index}",
            Fields = [index],
            Column = field,
            Levels = field.HasLevels ? field.Levels : [],
            LacksRareLevels = field is { Type: FieldType.Category, RareAs: not null },
        };
        return field is { IsNumeric: true, Minimum: { } low, Maximum: { } high } ? column with { Range = new(low, high) } : column;
    }

    private int IndexOf(string name)
    {
        for (int index = 0; index < schema.Fields.Length; index++)
        {
            if (schema.Fields[index].Name == name)
            {
                return index;
            }
        }

        return -1;
    }

    private RowExpression? ColumnOf(Syntax syntax) => syntax.Kind == SyntaxKind.Name && Has(syntax.Value) ? Named(syntax) : null;

    /// <summary>A shorthand has the key of its expansion, so that the conditions which it implies are found in it.</summary>
    private string KeyOf(Syntax syntax)
    {
        if (ColumnOf(syntax) is { } column)
        {
            return column.Key;
        }

        if (syntax.Kind == SyntaxKind.Text)
        {
            // The length prefix keeps a text from imitating other nodes.
            return $"'{syntax.Value.Length}:{syntax.Value}";
        }

        if (Shorthands.Expand(this, syntax) is { } expanded)
        {
            return KeyOf(expanded);
        }

        string prefix = syntax.Kind == SyntaxKind.Argument ? "=" : "";
        return $"{prefix}{syntax.Value}({string.Join(',', syntax.Operands.Select(KeyOf))})";
    }

    private ImmutableSortedSet<int> FieldsOf(Syntax syntax) => ColumnOf(syntax)?.Fields ?? [.. syntax.Operands.SelectMany(FieldsOf)];
}
