using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>A model formula in the notation of R and statsmodels (Wilkinson and Rogers, Applied Statistics 22, 1973).</summary>
internal sealed class ModelFormula
{
    private const int MaxVariables = 64;
    private const int MaxTerms = 100;

    private readonly ExpressionScope _scope;
    private readonly Dictionary<string, int> _references = [];
    private readonly List<RowExpression> _named = [];

    /// <exception cref="ExpressionException">The formula is malformed, or does not fit the scope.</exception>
    public ModelFormula(ExpressionScope scope, string? text)
    {
        if (ExpressionParser.Parse(text ?? "") is not { Kind: SyntaxKind.Operator, Value: "~", Operands: [var left, var right] })
        {
            throw new ExpressionException(text!, "write a formula as outcome ~ a + b");
        }

        (_scope, Response) = (scope, left);
        ulong[] terms = [.. Expand(right).OrderBy(ulong.PopCount)];
        int[] used = [.. Enumerable.Range(0, _named.Count).Where(i => terms.Any(term => Has(term, i)))];
        Variables = Array.ConvertAll(used, i => _named[i]);
        Terms = Array.ConvertAll(terms, term => Enumerable.Range(0, used.Length).Where(i => Has(term, used[i])).ToArray());

        static bool Has(ulong term, int variable) => ((term >> variable) & 1) == 1;
    }

    public Syntax Response { get; }

    /// <summary>The variables of the terms.</summary>
    public RowExpression[] Variables { get; }

    /// <summary>Each term's ascending indices into <see cref="Variables"/>. Main effects come first.</summary>
    public int[][] Terms { get; }

    public List<RowExpression> Offsets { get; } = [];

    public bool HasIntercept { get; private set; } = true;

    /// <summary>The variable with its reference category first.</summary>
    public RowExpression Releveled(RowExpression variable) =>
        _references.GetValueOrDefault(variable.Key) is > 0 and int first
            ? RareCategories.Recode(
                variable,
                l =>
                    l == first ? 0
                    : l < first ? l + 1
                    : l,
                variable.Levels.RemoveAt(first).Prepend(variable.Levels[first])
            )
            : variable;

    private static IEnumerable<ulong> Interact(ulong[] left, ulong[] right) => left.SelectMany(_ => right, (a, b) => a | b);

    private static IEnumerable<ulong> Cross(ulong[] left, ulong[] right) => left.Concat(right).Concat(Interact(left, right));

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
                (SyntaxKind.Operator, "^", [var a, { Kind: SyntaxKind.Number, Value: "2" or "3" } order])
                    when Factors(a) is { Length: > 1 } terms => Cross(
                    terms,
                    order.Value == "2" ? terms : Bounded(syntax, Cross(terms, terms))
                ),
                (SyntaxKind.Operator, "^" or "/" or "-", _) or (SyntaxKind.Number, _, _) => throw syntax.Error(
                    "put arithmetic in a formula inside I(), as in I(age^2) or I(age / 10)"
                ),
                (SyntaxKind.Call, "offset", [var value]) => Offset(value),
                (SyntaxKind.Call, "strata", _) => throw syntax.Error("survival models are always stratified by site, and by nothing else"),
                _ => [1UL << IndexOf(syntax)],
            }
        );

    private ulong[] Factors(Syntax syntax) => Expand(syntax) is { Length: > 0 } terms ? terms : throw syntax.Error("expected a variable");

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

    private int IndexOf(Syntax syntax)
    {
        var variable = syntax is { Kind: SyntaxKind.Call, Value: "C" or "factor" or "relevel", Operands.Length: <= 2 }
            ? Categorical(syntax)
            : _scope.Bind(syntax);
        if (!_named.Exists(known => known.Key == variable.Key))
        {
            _named.Add(variable.HasLevels ? variable : variable.RequireNumber());
        }

        return _named.Count <= MaxVariables
            ? _named.FindIndex(known => known.Key == variable.Key)
            : throw syntax.Error($"a formula has at most {MaxVariables} variables");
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
            };
        if (call.Operands is [_, var argument])
        {
            argument = argument.IsCall("Treatment") ? argument.Operands[0] : argument;
            _references[factor.Key] = factor.LevelOf(argument.Argument("ref") ?? argument.Argument("reference") ?? argument);
        }

        return factor;
    }
}
