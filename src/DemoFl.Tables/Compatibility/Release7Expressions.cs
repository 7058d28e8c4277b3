using DemoFl.Tables.Expressions;

namespace DemoFl.Tables;

/// <summary>
/// The expressions of releases up to 7. Their texts lie in stored jobs, fitted formulas and disclosure logs, so they keep their meaning,
/// and all later notation is text that those releases refuse.
/// </summary>
internal static class Release7Expressions
{
    private static readonly string[] OfOneNumber = ["log", "log2", "log10", "log1p", "exp", "sqrt", "abs", "floor"];
    private static readonly string[] OfOneValue = ["missing", "is.na", "isna", "as.Date", "as.numeric", "I", "scale", "offset", "cluster"];

    /// <summary>Whether those releases can bind a text that this one has bound.</summary>
    /// <param name="syntax">An expression or a formula.</param>
    /// <param name="scope">Its columns.</param>
    public static bool Knows(Syntax syntax, ExpressionScope scope)
    {
        var terms = syntax.IsOperator("~") ? TermsOf(syntax.Operands[1]).ToHashSet() : [];
        return syntax.Descendants.All(node => KnowsNode(node, scope, isTerm: terms.Contains(node)));
    }

    private static IEnumerable<Syntax> TermsOf(Syntax part) =>
        part is { Kind: SyntaxKind.Operator, Value: "+" or "-" or "*" or ":" or "/" or "^" } ? part.Operands.SelectMany(TermsOf) : [part];

    private static bool KnowsNode(Syntax node, ExpressionScope scope, bool isTerm) =>
        node.Kind switch
        {
            SyntaxKind.Number => !node.IsRInteger,
            SyntaxKind.Name => scope.Has(node.Value) || !(Keywords.IsMissing(node.Value) || node.Value is "T" or "F" or "pi"),
            SyntaxKind.Argument => node.Value is "breaks" or "right" or "ref" or "reference" or "knots" or "Boundary.knots" or "column",
            SyntaxKind.Operator => KnowsOperator(node, scope),
            SyntaxKind.Call => !node.Source.Split('(')[0].Contains("::", StringComparison.Ordinal) && KnowsCall(node, scope, isTerm),
            _ => true,
        };

    private static bool KnowsOperator(Syntax node, ExpressionScope scope) =>
        node.Value switch
        {
            "%%" or "%/%" => false,
            "in" or "not in" => IsFlatList(node.Operands[1]),
            "not" or "and" => !Array.Exists(node.Operands, operand => scope.Bind(operand).IsLogical),
            _ => CategoryComparison.Find(scope, node) is null,
        };

    private static bool KnowsCall(Syntax call, ExpressionScope scope, bool isTerm) =>
        (call.Value, call.Operands) switch
        {
            ("ifelse", _) => scope.Bind(call).Type != FieldType.Category,
            ("as.numeric", [var x]) => scope.Bind(x).IsNumeric,
            ("factor" or "as.factor" or "C", [var x]) => IsFactor(x, scope),
            ("factor" or "as.factor" or "C" or "relevel", [var x, var reference]) => isTerm && IsFactor(x, scope) && IsOneValue(reference),
            ("cut", _) => !HasRightBeforeEnd(call) && call.Operands.All(IsFlatList),
            ("ns", _) => call.Operands.All(IsFlatList),
            ("c" or "Surv" or "strata" or "Treatment", _) => true,
            (var function, [_]) => OfOneNumber.Contains(function) || OfOneValue.Contains(function),
            _ => false,
        };

    private static bool HasRightBeforeEnd(Syntax cut) => cut.Operands[..^1].Any(operand => operand.Argument("right") is not null);

    private static bool IsFactor(Syntax x, ExpressionScope scope) => scope.Bind(x) is { HasLevels: true } or { Column: not null };

    private static bool IsOneValue(Syntax reference) => !ConstantList.IsOne(reference);

    private static bool IsFlatList(Syntax operand)
    {
        var list = operand.Kind == SyntaxKind.Argument ? operand.Operands[0] : operand;
        return !Array.Exists(list.Items, ConstantList.IsOne);
    }
}
