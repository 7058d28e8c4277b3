using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace DemoFl.Lint;

/// <summary>A broken rule. Lines count from 1.</summary>
internal sealed record Finding(int Line, string Message);

/// <summary>Two rules of style that the SDK's analyzers lack: one assignment in a statement, and no chain of conditionals.</summary>
internal static class PlainCode
{
    public const string SeveralAssignments = "This statement makes several assignments. Write a statement for each.";
    public const string ChainedConditionals = "This conditional expression has another as a branch. Use if statements or a switch.";

    public static IEnumerable<Finding> Check(SyntaxNode root)
    {
        foreach (var node in root.DescendantNodes())
        {
            if (node is AssignmentExpressionSyntax assignment && AssignsSeveral(assignment))
            {
                yield return new Finding(LineOf(node), SeveralAssignments);
            }

            if (node is ConditionalExpressionSyntax conditional && IsChain(conditional))
            {
                yield return new Finding(LineOf(node), ChainedConditionals);
            }
        }
    }

    private static bool AssignsSeveral(AssignmentExpressionSyntax assignment)
    {
        var value = WithoutParentheses(assignment.Right);
        if (value.IsKind(SyntaxKind.SimpleAssignmentExpression))
        {
            return true;
        }

        if (value is not TupleExpressionSyntax values)
        {
            return false;
        }

        return assignment.Left switch
        {
            DeclarationExpressionSyntax => true,
            TupleExpressionSyntax targets => !IsSwap(targets, values),
            _ => false,
        };
    }

    /// <summary>Whether a value reads an earlier target, so that separate statements in this order would have another result.</summary>
    private static bool IsSwap(TupleExpressionSyntax targets, TupleExpressionSyntax values)
    {
        for (int i = 0; i < targets.Arguments.Count; i++)
        {
            var target = targets.Arguments[i].Expression;
            var readLater = values.Arguments.Skip(i + 1).SelectMany(value => value.DescendantNodes());
            if (readLater.Any(read => !IsMemberName(read) && SyntaxFactory.AreEquivalent(read, target)))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsMemberName(SyntaxNode node) => node.Parent is MemberAccessExpressionSyntax access && access.Name == node;

    private static bool IsChain(ConditionalExpressionSyntax conditional) =>
        WithoutParentheses(conditional.WhenTrue) is ConditionalExpressionSyntax
        || WithoutParentheses(conditional.WhenFalse) is ConditionalExpressionSyntax;

    private static ExpressionSyntax WithoutParentheses(ExpressionSyntax expression) =>
        expression is ParenthesizedExpressionSyntax parenthesized ? WithoutParentheses(parenthesized.Expression) : expression;

    private static int LineOf(SyntaxNode node) => node.GetLocation().GetLineSpan().StartLinePosition.Line + 1;
}
