using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace DemoFl.Lint;

/// <summary>
/// Limits the tokens that a reader has to take in at once: those of a line, and those of an expression however it is wrapped. A token is
/// a word or a punctuation mark, so <c>=></c> is two, and a string counts as one.
/// </summary>
internal static class Density
{
    /// <summary>A line with this many tokens is refused.</summary>
    public const int LineLimit = 40;

    /// <summary>An expression with this many tokens is refused.</summary>
    public const int ExpressionLimit = 50;

    /// <summary>A line with this many tokens is allowed, but should be rare.</summary>
    public const int DenseLine = 25;

    public static IEnumerable<Finding> Check(SyntaxNode root)
    {
        const string Remedy = "Name its intermediate results, or use a loop.";
        foreach (var (line, tokens) in TokensByLine(root).Where(line => line.Value >= LineLimit))
        {
            yield return new Finding(line, $"This line has {tokens} tokens, and the limit is {LineLimit - 1}. {Remedy}");
        }

        foreach (var expression in root.DescendantNodes().Where(node => IsReadAlone(node) && !IsTable(node)))
        {
            int tokens = OwnTokensOf(expression);
            if (tokens >= ExpressionLimit)
            {
                string message = $"This expression has {tokens} tokens, and the limit is {ExpressionLimit - 1}. {Remedy}";
                yield return new Finding(LineOf(expression.GetFirstToken()), message);
            }
        }
    }

    /// <summary>The number of tokens on each line that has any, apart from those in tables of data.</summary>
    public static Dictionary<int, int> TokensByLine(SyntaxNode root)
    {
        Dictionary<int, int> counts = [];
        foreach (var token in TokensOf(root, isLeftOut: IsTableOfData))
        {
            int line = LineOf(token);
            counts[line] = counts.GetValueOrDefault(line) + WeightOf(token);
        }

        return counts;
    }

    /// <summary>
    /// Whether a node is a whole expression, or a part of one that stands on its own like a statement: an arm of a switch, a member of an
    /// initializer, or an item of a list that has a line for each.
    /// </summary>
    private static bool IsReadAlone(SyntaxNode node) =>
        node switch
        {
            SwitchExpressionArmSyntax => true,
            CollectionElementSyntax => BeginsLine(node),
            ExpressionSyntax when node.Parent is InitializerExpressionSyntax => BeginsLine(node),
            ExpressionSyntax => node.Parent is StatementSyntax or EqualsValueClauseSyntax or ArrowExpressionClauseSyntax,
            _ => false,
        };

    /// <summary>A part that stands alone counts nothing here, and neither does its comma, so a list of any length is allowed.</summary>
    private static int OwnTokensOf(SyntaxNode expression)
    {
        var tokens = TokensOf(expression, isLeftOut: part => part is BlockSyntax || IsReadAlone(part) || IsTable(part));
        return tokens.Where(token => !IsOfPart(token) && !IsCommaAfterPart(token)).Sum(WeightOf);

        bool IsCommaAfterPart(SyntaxToken token) => token.IsKind(SyntaxKind.CommaToken) && IsOfPart(token.GetPreviousToken());

        bool IsOfPart(SyntaxToken token)
        {
            var enclosing = token.Parent!.AncestorsAndSelf().TakeWhile(node => node != expression);
            return enclosing.Any(IsReadAlone);
        }
    }

    /// <summary>The compiler takes an operator such as <c>??=</c>, or a number such as <c>1.5</c>, for one token.</summary>
    private static int WeightOf(SyntaxToken token)
    {
        if (token.IsKind(SyntaxKind.NumericLiteralToken))
        {
            return 1 + (2 * token.Text.Count(letter => letter is '.' or '-' or '+'));
        }

        bool isText = token.Parent is LiteralExpressionSyntax or InterpolatedStringExpressionSyntax;
        return !isText && SyntaxFacts.IsPunctuation(token.Kind()) ? token.Text.Length : 1;
    }

    /// <summary>Whether a node is a list of constants.</summary>
    private static bool IsTable(SyntaxNode node) =>
        node is CollectionExpressionSyntax or InitializerExpressionSyntax
        && node.DescendantNodes().All(part => part is not (NameSyntax or PredefinedTypeSyntax));

    /// <summary>Whether a node is a list of constants that is a field's or a property's whole value.</summary>
    private static bool IsTableOfData(SyntaxNode node) =>
        IsTable(node)
        && node.Parent is EqualsValueClauseSyntax or ArrowExpressionClauseSyntax
        && !node.Ancestors().OfType<BlockSyntax>().Any();

    /// <summary>The tokens below a node, with one for each interpolated string and for each part that is left out.</summary>
    private static IEnumerable<SyntaxToken> TokensOf(SyntaxNode node, Func<SyntaxNode, bool> isLeftOut)
    {
        foreach (var child in node.ChildNodesAndTokens())
        {
            if (child.AsNode() is not { } part)
            {
                if (child.Span.Length > 0)
                {
                    yield return child.AsToken();
                }
            }
            else if (part is InterpolatedStringExpressionSyntax || isLeftOut(part))
            {
                yield return part.GetFirstToken();
            }
            else
            {
                foreach (var token in TokensOf(part, isLeftOut))
                {
                    yield return token;
                }
            }
        }
    }

    private static bool BeginsLine(SyntaxNode node) => LineOf(node.GetFirstToken().GetPreviousToken()) < LineOf(node.GetFirstToken());

    private static int LineOf(SyntaxToken token) => token.GetLocation().GetLineSpan().StartLinePosition.Line + 1;
}
