using System.Numerics;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>A model formula in the notation of R and statsmodels (Wilkinson and Rogers, Applied Statistics 22, 1973).</summary>
internal sealed class ModelFormula
{
    private const int MaxTerms = DesignMatrix.MaxColumns;

    /// <summary>A part of a formula may have more terms than the whole, as the dot has in <c>. - a - b</c>.</summary>
    private const int MaxTermsOfPart = 3 * MaxTerms;

    private readonly ExpressionScope _scope;
    private readonly Dictionary<string, FactorReference> _references = [];
    private readonly HashSet<string> _scaled = [];
    private readonly HashSet<string> _statedFactors = [];
    private readonly FormulaMisreadings _misreadings = new();

    /// <summary>The variables by key, in the order of their bits in a term. A <c>strata()</c> has no value until a term needs it.</summary>
    private readonly OrderedDictionary<string, RowExpression?> _named = [];

    /// <summary>The calls of <c>strata()</c> by their bits.</summary>
    private readonly Dictionary<int, Syntax> _strata = [];

    /// <exception cref="ExpressionException">The formula is malformed, or does not fit the scope.</exception>
    public ModelFormula(ExpressionScope scope, string? text)
    {
        if (ExpressionParser.Parse(text ?? "") is not { Kind: SyntaxKind.Operator, Value: "~", Operands: [var left, var right] })
        {
            throw new ExpressionException(text!, "write a formula as outcome ~ a + b");
        }

        _scope = scope;
        Response = left;
        Groups = new FormulaGroups(scope, _misreadings);
        BigInteger[] terms = [.. Expand(right).OrderBy(BigInteger.PopCount)];
        BigInteger[] fitted = Array.FindAll(terms, HasCoefficients);
        if (fitted.Length > MaxTerms)
        {
            throw TooManyTerms(right);
        }

        int[] used = [.. Enumerable.Range(0, _named.Count).Where(bit => AnyHas(fitted, bit))];
        Variables = Array.ConvertAll(used, bit => _named.GetAt(bit).Value ?? Groups.FactorOf(_strata[bit]));
        Terms = Array.ConvertAll(fitted, IndicesOf);
        TermsOfStrata = [.. terms.Except(fitted).Select(IndicesOf)];
        _misreadings.Examine(this);

        int[] IndicesOf(BigInteger term)
        {
            var indices = Enumerable.Range(0, used.Length);
            return [.. indices.Where(i => Has(term, used[i]))];
        }
    }

    public Syntax Response { get; }

    /// <summary>The variables of the terms.</summary>
    public RowExpression[] Variables { get; }

    /// <summary>Each term's ascending indices into <see cref="Variables"/>. Main effects come first.</summary>
    public int[][] Terms { get; }

    /// <summary>The terms that have only strata, whose intercepts or baselines replace their coefficients.</summary>
    public int[][] TermsOfStrata { get; }

    public FormulaGroups Groups { get; }

    /// <inheritdoc cref="FormulaMisreadings"/>
    public IReadOnlyList<string> Misreadings => _misreadings.Found;

    /// <summary>
    /// The knots and columns of each variable that is written <c>ns(x, knots)</c>, by its key. Its own values are those of x.
    /// </summary>
    public Dictionary<string, (double[] Knots, RowExpression[] Columns)> Splines { get; } = [];

    public List<RowExpression> Offsets { get; } = [];

    /// <summary>The keys of the variables that are written <c>tt(x)</c>.</summary>
    public HashSet<string> TimeVarying { get; } = [];

    public bool HasIntercept { get; private set; } = true;

    /// <summary>The reference category that the formula names for a variable, if any.</summary>
    public FactorReference? ReferenceOf(RowExpression variable) => _references.GetValueOrDefault(variable.Key);

    /// <summary>Whether a variable is written <c>scale(x)</c>. Its values are those of x until the pooled moments are known.</summary>
    public bool IsScaled(RowExpression variable) => _scaled.Contains(variable.Key);

    /// <summary>Whether a variable is a yes-or-no column of 0 and 1 that is not written as a factor. To R, it is a number.</summary>
    public bool IsNumberInR(RowExpression variable) => HasZerosAndOnes(variable) && !_statedFactors.Contains(variable.Key);

    public static bool HasZerosAndOnes(RowExpression variable) =>
        variable is { Column.Type: FieldType.YesNo, Origin: LevelOrigin.Column, Levels: ["0", "1"] };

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

    private static bool Has(BigInteger term, int bit) => !(term >> bit).IsEven;

    private static bool AnyHas(BigInteger[] terms, int bit) => Array.Exists(terms, term => Has(term, bit));

    private static IEnumerable<BigInteger> Interact(BigInteger[] left, BigInteger[] right) =>
        left.SelectMany(_ => right, (term, other) => term | other);

    private static IEnumerable<BigInteger> Cross(BigInteger[] left, BigInteger[] right) => left.Concat(right).Concat(Interact(left, right));

    private static IEnumerable<BigInteger> Nest(BigInteger[] outer, BigInteger[] inner) =>
        outer.Concat(Interact([outer.Aggregate((a, b) => a | b)], inner));

    /// <summary>The parts that a sum adds; the node itself if it is no sum.</summary>
    private static IEnumerable<Syntax> Summands(Syntax syntax) =>
        syntax switch
        {
            { Kind: SyntaxKind.Operator, Value: "+" } => syntax.Operands.SelectMany(Summands),
            { Kind: SyntaxKind.Operator, Value: "-", Operands: [var kept, _] } => Summands(kept),
            _ => [syntax],
        };

    private static ExpressionException TooManyTerms(Syntax syntax) =>
        syntax.Error($"it has more than {MaxTerms} terms, and a model has at most {MaxTerms} coefficients; leave some out");

    private static BigInteger[] Bounded(Syntax syntax, IEnumerable<BigInteger> terms)
    {
        BigInteger[] distinct = [.. terms.Distinct().Take(MaxTermsOfPart + 1)];
        return distinct.Length <= MaxTermsOfPart ? distinct : throw TooManyTerms(syntax);
    }

    private bool HasCoefficients(BigInteger term) => BigInteger.PopCount(term) > _strata.Keys.Count(bit => Has(term, bit));

    /// <summary>The terms, each a set of variables as a bit mask.</summary>
    private BigInteger[] Expand(Syntax syntax) =>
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
                (SyntaxKind.Operator, "-", [var a, var b]) => Without(Expand(a), b),
                (SyntaxKind.Operator, ":", [var a, var b]) => Interact(Factors(a), Factors(b)),
                (SyntaxKind.Operator, "*", [var a, var b]) => Cross(Factors(a), Factors(b)),
                (SyntaxKind.Operator, "/", [var a, { Kind: not SyntaxKind.Number } b]) => Nest(Factors(a), Factors(b)),
                (SyntaxKind.Name, ".", _) => Others(),
                (SyntaxKind.Operator, "^", [var a, { Kind: SyntaxKind.Number } order]) when Power(syntax, a, order) is { } terms => terms,
                (SyntaxKind.Operator, "^" or "/" or "-", _) or (SyntaxKind.Number, _, _) => throw syntax.Error(
                    "put arithmetic in a formula inside I(), as in I(age^2) or I(age / 10)"
                ),
                (SyntaxKind.Call, "offset", [var value]) => Offset(value),
                (SyntaxKind.Call, "tt", [var variable]) => [TimeVaryingTerm(variable)],
                (SyntaxKind.Call, "ns", _) => [TermOf(Spline(syntax))],
                (SyntaxKind.Call, "strata", _) => [TermOfStrata(syntax)],
                _ when Groups.TryAdd(syntax) => [],
                _ when FactorReference.IsTerm(syntax) => [TermOf(Categorical(syntax))],
                _ => [PlainTermOf(Bind(syntax))],
            }
        );

    /// <summary>The terms of an operand. Stored formulas have kept the strata of a sum out of its interactions.</summary>
    private BigInteger[] Factors(Syntax syntax)
    {
        BigInteger[] terms = Expand(syntax);
        foreach (var strata in Summands(syntax).Where(part => part != syntax && part.IsCall("strata")))
        {
            terms = [.. terms.Except([TermOfStrata(strata)])];
            _misreadings.AddStrataInSum(strata);
        }

        return terms is [] ? throw syntax.Error("expected a variable") : terms;
    }

    private BigInteger[] Without(BigInteger[] terms, Syntax removed)
    {
        if (removed.IsCall("strata"))
        {
            throw removed.Error("strata cannot be subtracted; leave them out");
        }

        BigInteger[] gone = Factors(removed);
        BigInteger[] kept = [.. terms.Except(gone)];
        var vanished = _named.Values.Where((_, bit) => AnyHas(gone, bit) && !AnyHas(kept, bit));
        _misreadings.AddRemoval(removed, vanished.OfType<RowExpression>());
        return kept;
    }

    /// <summary>The terms of <c>(a + b + c)^2</c>: all interactions up to that order. Null if the power looks like arithmetic.</summary>
    private BigInteger[]? Power(Syntax syntax, Syntax operand, Syntax exponent)
    {
        if (!int.TryParse(exponent.Value, out int order) || order < 1 || Factors(operand) is not { Length: > 1 } terms)
        {
            return null;
        }

        BigInteger[] crossed = terms;
        for (int reached = 1; reached < Math.Min(order, terms.Length); reached++)
        {
            crossed = Bounded(syntax, Cross(terms, crossed));
        }

        return crossed;
    }

    /// <summary>The terms of a dot: every column that the outcome does not read.</summary>
    private IEnumerable<BigInteger> Others()
    {
        var outcomes = Response.IsCall("Surv") ? Response.Operands.Select(Bind) : Trials.Of(_scope, Response)?.Counts ?? [Bind(Response)];
        var read = outcomes.SelectMany(outcome => outcome.Fields).ToHashSet();
        return _scope.Columns.Where(column => !read.Overlaps(column.Fields)).Select(PlainTermOf);
    }

    private BigInteger[] Intercept(bool isPresent)
    {
        HasIntercept = isPresent;
        return [];
    }

    private BigInteger[] Offset(Syntax value)
    {
        Offsets.Add(_scope.Bind(value).RequireNumber());
        return [];
    }

    private BigInteger TimeVaryingTerm(Syntax variable)
    {
        var terms = Expand(variable);
        if (terms is not [{ IsPowerOfTwo: true } term] || _named.GetAt((int)BigInteger.Log2(term)).Value is not { } named)
        {
            throw variable.Error("tt() takes one variable, as in tt(arm)");
        }

        TimeVarying.Add(named.Key);
        return term;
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
    private BigInteger TermOf(RowExpression variable)
    {
        _named.TryAdd(variable.Key, variable, out int bit);
        return BigInteger.One << bit;
    }

    private BigInteger PlainTermOf(RowExpression variable)
    {
        _misreadings.AddSpelling(variable, isFactor: false, reference: null);
        return TermOf(variable);
    }

    private BigInteger TermOfStrata(Syntax call)
    {
        string key = $"strata {string.Join(',', call.Operands.Select(factor => factor.Source))}";
        if (_named.TryAdd(key, null, out int bit))
        {
            Groups.TryAdd(call);
            _strata[bit] = call;
        }

        return BigInteger.One << bit;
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
        var reference = FactorReference.Of(factor, call);
        _misreadings.AddSpelling(factor, isFactor: true, reference);
        if (reference is not null)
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
