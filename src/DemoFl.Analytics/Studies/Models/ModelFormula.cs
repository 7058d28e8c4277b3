using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>A model formula in the notation of R and statsmodels (Wilkinson and Rogers, Applied Statistics 22, 1973).</summary>
internal sealed class ModelFormula
{
    private const int MaxVariables = 64;
    private const int MaxTerms = 100;

    private readonly ExpressionScope _scope;
    private readonly string _text;
    private readonly Dictionary<string, FactorReference> _references = [];
    private readonly HashSet<string> _scaled = [];
    private readonly HashSet<string> _statedFactors = [];
    private readonly List<RowExpression> _named = [];

    /// <exception cref="ExpressionException">The formula is malformed, or does not fit the scope.</exception>
    public ModelFormula(ExpressionScope scope, string? text)
    {
        if (ExpressionParser.Parse(text ?? "") is not { Kind: SyntaxKind.Operator, Value: "~", Operands: [var left, var right] })
        {
            throw new ExpressionException(text!, "write a formula as outcome ~ a + b");
        }

        _scope = scope;
        Response = left;
        _text = text!;
        Groups = new FormulaGroups(scope);
        ulong[] terms = [.. Expand(right).OrderBy(ulong.PopCount)];
        int[] used = [.. Enumerable.Range(0, _named.Count).Where(IsUsed)];
        Variables = Array.ConvertAll(used, i => _named[i]);
        int[] indices = [.. Enumerable.Range(0, used.Length)];
        Terms = Array.ConvertAll(terms, term => Array.FindAll(indices, i => Has(term, used[i])));

        bool IsUsed(int variable) => terms.Any(term => Has(term, variable));

        static bool Has(ulong term, int variable) => ((term >> variable) & 1) == 1;
    }

    public Syntax Response { get; }

    /// <summary>The variables of the terms.</summary>
    public RowExpression[] Variables { get; }

    /// <summary>Each term's ascending indices into <see cref="Variables"/>. Main effects come first.</summary>
    public int[][] Terms { get; }

    public FormulaGroups Groups { get; }

    /// <summary>
    /// The knots and columns of each variable that is written <c>ns(x, knots)</c>, by its key. Its own values are those of x.
    /// </summary>
    public Dictionary<string, (double[] Knots, RowExpression[] Columns)> Splines { get; } = [];

    public List<RowExpression> Offsets { get; } = [];

    public bool HasIntercept { get; private set; } = true;

    /// <summary>The reference category that the formula names for a variable, if any.</summary>
    public FactorReference? ReferenceOf(RowExpression variable) => _references.GetValueOrDefault(variable.Key);

    /// <summary>Whether a variable is written <c>scale(x)</c>. Its values are those of x until the pooled moments are known.</summary>
    public bool IsScaled(RowExpression variable) => _scaled.Contains(variable.Key);

    /// <summary>Whether a variable is written as a factor, as in <c>factor(x)</c> or <c>C(x)</c>.</summary>
    public bool IsStatedFactor(RowExpression variable) => _statedFactors.Contains(variable.Key);

    /// <summary>Equal for formulas that have the same terms from this one on, in any order.</summary>
    public string KeyOfTerms(int first)
    {
        var terms = Terms.Skip(first).Select(term => string.Join(':', term.Select(KeyOf).Order(StringComparer.Ordinal)));
        return string.Join('+', terms.Order(StringComparer.Ordinal));

        string KeyOf(int variable) => Variables[variable].Key;
    }

    /// <summary>Binds an expression, or <c>scale</c> of one.</summary>
    public RowExpression Bind(Syntax syntax)
    {
        if (syntax is not { Kind: SyntaxKind.Call, Value: "scale", Operands: [var inner] })
        {
            return _scope.Bind(syntax);
        }

        var plain = _scope.Bind(inner).RequireNumber();
        _scaled.Add($"scale {plain.Key}");
        return plain with { Name = syntax.Source, Key = $"scale {plain.Key}", Type = FieldType.Number, Levels = [] };
    }

    /// <summary>The variable with a category first; unchanged if it lacks that category.</summary>
    public static RowExpression Releveled(RowExpression variable, string? reference)
    {
        int first = variable.Levels.IndexOf(reference!);
        if (first <= 0)
        {
            return variable;
        }

        var levels = variable.Levels.RemoveAt(first).Prepend(variable.Levels[first]);
        return RareCategories.Recode(variable, level => MoveToFront(level, first), levels);
    }

    private static IEnumerable<ulong> Interact(ulong[] left, ulong[] right)
    {
        foreach (ulong term in left)
        {
            foreach (ulong other in right)
            {
                yield return term | other;
            }
        }
    }

    private static IEnumerable<ulong> Cross(ulong[] left, ulong[] right) => left.Concat(right).Concat(Interact(left, right));

    private static IEnumerable<ulong> Nest(ulong[] outer, ulong[] inner) =>
        outer.Concat(Interact([outer.Aggregate((a, b) => a | b)], inner));

    private static bool IsSquareOrCube(Syntax order) => order is { Kind: SyntaxKind.Number, Value: "2" or "3" };

    /// <summary>The terms of <c>(a + b + c)^2</c> or <c>^3</c>: all interactions up to that order.</summary>
    private static IEnumerable<ulong> Power(Syntax syntax, ulong[] terms, Syntax order)
    {
        ulong[] lowerOrder = order.Value == "2" ? terms : Bounded(syntax, Cross(terms, terms));
        return Cross(terms, lowerOrder);
    }

    private static ulong[] Bounded(Syntax syntax, IEnumerable<ulong> terms) =>
        terms.Distinct().ToArray() is { Length: <= MaxTerms } few ? few : throw syntax.Error($"it has more than {MaxTerms} terms");

    /// <summary>The terms, each a set of variables as a bit mask.</summary>
    private ulong[] Expand(Syntax syntax) =>
        Bounded(
            syntax,
            (syntax.Kind, syntax.Value, syntax.Operands) switch
            {
                (SyntaxKind.Number, "0" or "1", _) => Intercept(syntax.Value == "1"),
                (SyntaxKind.Operator, "-", [.. var before, { Kind: SyntaxKind.Number, Value: "1" }]) =>
                [
                    .. before.SelectMany(Expand),
                    .. Intercept(false),
                ],
                (SyntaxKind.Operator, "+", [var a, var b]) => Expand(a).Concat(Expand(b)),
                (SyntaxKind.Operator, "-", [var a, var b]) => Expand(a).Except(Factors(b)),
                (SyntaxKind.Operator, ":", [var a, var b]) => Interact(Factors(a), Factors(b)),
                (SyntaxKind.Operator, "*", [var a, var b]) => Cross(Factors(a), Factors(b)),
                (SyntaxKind.Operator, "/", [var a, { Kind: not SyntaxKind.Number } b]) => Nest(Factors(a), Factors(b)),
                (SyntaxKind.Name, ".", _) => Others(),
                (SyntaxKind.Operator, "^", [var a, var order]) when IsSquareOrCube(order) && Factors(a) is { Length: > 1 } terms => Power(
                    syntax,
                    terms,
                    order
                ),
                (SyntaxKind.Operator, "^" or "/" or "-", _) or (SyntaxKind.Number, _, _) => throw syntax.Error(
                    "put arithmetic in a formula inside I(), as in I(age^2) or I(age / 10)"
                ),
                (SyntaxKind.Call, "offset", [var value]) => Offset(value),
                (SyntaxKind.Call, "ns", _) => [TermOf(Spline(syntax))],
                _ when Groups.TryAdd(syntax) => [],
                _ when FactorReference.IsTerm(syntax) => [TermOf(Categorical(syntax))],
                _ => [TermOf(Bind(syntax))],
            }
        );

    private ulong[] Factors(Syntax syntax) => Expand(syntax) is { Length: > 0 } terms ? terms : throw syntax.Error("expected a variable");

    /// <summary>The terms of a dot: every column that the outcome does not read.</summary>
    private IEnumerable<ulong> Others()
    {
        var read = (Response.IsCall("Surv") ? Response.Operands : [Response]).SelectMany(part => Bind(part).Fields).ToHashSet();
        return _scope.Columns.Where(column => !read.Overlaps(column.Fields)).Select(TermOf);
    }

    private ulong[] Intercept(bool isPresent)
    {
        HasIntercept = isPresent;
        return [];
    }

    private ulong[] Offset(Syntax value)
    {
        Offsets.Add(_scope.Bind(value).RequireNumber());
        return [];
    }

    private RowExpression Spline(Syntax call)
    {
        var arguments = Signature.Of("ns")!.Match(call);
        var x = _scope.Bind(arguments["x"]).RequireNumber();
        var spline = NaturalSpline.Of(_scope, arguments);
        var variable = x with
        {
            Name = call.Source,
            Key = $"ns {x.Key} {string.Join(',', spline.Knots)}",
            Type = FieldType.Number,
            Levels = [],
        };
        var columns = Enumerable
            .Range(1, spline.Width)
            .Select(i => _scope.Bind($"{call.Source[..^1]}, column = {i})") with { Name = $"{call.Source}[{i}]" });
        Splines[variable.Key] = (spline.Knots, [.. columns]);
        return variable;
    }

    /// <summary>A variable's main effect. A date counts as its days since 1970, as in R.</summary>
    private ulong TermOf(RowExpression variable)
    {
        if (!_named.Exists(known => known.Key == variable.Key))
        {
            _named.Add(variable);
        }

        return _named.Count <= MaxVariables
            ? 1UL << _named.FindIndex(known => known.Key == variable.Key)
            : throw new ExpressionException(_text, $"a formula has at most {MaxVariables} variables");
    }

    /// <summary><c>C(x)</c>, <c>C(x, Treatment("b"))</c> or <c>relevel(x, ref = "b")</c>.</summary>
    private RowExpression Categorical(Syntax call)
    {
        var plain = _scope.Bind(call.Operands[0]);
        var factor = plain.HasLevels
            ? plain
            : _scope.Bind(call with { Value = "factor", Operands = call.Operands[..1] }) with
            {
                Name = plain.Name,
                Source = $"factor({call.Operands[0].Source})",
            };
        _statedFactors.Add(factor.Key);
        if (FactorReference.Of(factor, call) is { } reference)
        {
            _references[factor.Key] = reference;
        }

        return factor;
    }

    private static int MoveToFront(int category, int first)
    {
        if (category == first)
        {
            return 0;
        }

        return category < first ? category + 1 : category;
    }
}
