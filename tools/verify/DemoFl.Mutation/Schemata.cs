using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace DemoFl.Mutation;

/// <summary>
/// Mutant schemata: many mutants in one program, so that the compiler and the JIT run once for all of them.
/// Each changed member body becomes <c>if (ActiveMutant.Name == "name") { mutated } else { original }</c>.
/// </summary>
/// <param name="sourceOf">Returns the text of a file, given its path from the repository's root.</param>
internal sealed class Schemata(Func<string, string> sourceOf)
{
    /// <summary>Source of the switch. It is per thread: a simulation stays on one thread, and several run at once.</summary>
    public const string Switch = "public static class ActiveMutant { [System.ThreadStatic] public static string Name; }";

    private readonly List<Branch> _branches = [];

    /// <summary>The changed files, by path, with the branches of all added mutants.</summary>
    public Dictionary<string, string> Sources() =>
        _branches.GroupBy(b => b.File).ToDictionary(file => file.Key, file => Weave(sourceOf(file.Key), file));

    /// <summary>Adds a mutant, unless it changes more than member bodies: a constant, an initializer or a signature.</summary>
    /// <exception cref="MutantException">The mutant does not match the sources.</exception>
    public bool TryAdd(Mutant mutant)
    {
        var branches = new List<Branch>();
        foreach (var edits in mutant.Edits.GroupBy(e => e.File))
        {
            string source = sourceOf(edits.Key);
            var original = Split(source);
            var mutated = Split(edits.Aggregate(source, (text, edit) => edit.ApplyTo(text)));
            if (!original.Outside.SequenceEqual(mutated.Outside) || original.Bodies.Length != mutated.Bodies.Length)
            {
                return false;
            }

            branches.AddRange(
                from pair in original.Bodies.Zip(mutated.Bodies)
                where pair.First.Block != pair.Second.Block
                select new Branch(edits.Key, pair.First, $"if (ActiveMutant.Name == \"{mutant.Name}\") {pair.Second.Block} else ")
            );
        }

        _branches.AddRange(branches);
        return true;
    }

    private static string Weave(string source, IEnumerable<Branch> branches)
    {
        var changes =
            from branch in branches
            group branch.Code by branch.Original into member
            orderby member.Key.Span.Start
            let block = $"{{ {string.Concat(member)}{member.Key.Block} }}"
            select new TextChange(member.Key.Span, member.Key.IsProperty ? $"{{ get {block} }}" : block);
        return SourceText.From(source).WithChanges(changes).ToString();
    }

    /// <summary>The member bodies of a file, and the tokens outside them.</summary>
    private static (Body[] Bodies, string[] Outside) Split(string source)
    {
        var root = SyntaxFactory.ParseCompilationUnit(source);
        Body[] bodies = [.. root.DescendantNodes().Select(BodyOf).OfType<Body>()];
        var outside = root.DescendantTokens().Where(token => !IsInBody(token));
        return (bodies, [.. outside.Select(token => token.Text)]);

        bool IsInBody(SyntaxToken token) => bodies.Any(body => body.Span.Contains(token.Span));
    }

    private static Body? BodyOf(SyntaxNode member) =>
        member switch
        {
            BaseMethodDeclarationSyntax { Body: { } block } => new Body(block.Span, block.ToString(), IsProperty: false),
            AccessorDeclarationSyntax { Body: { } block } => new Body(block.Span, block.ToString(), IsProperty: false),
            MethodDeclarationSyntax { ExpressionBody: { } arrow } method => BodyOf(member, arrow, method.ReturnType),
            PropertyDeclarationSyntax { ExpressionBody: { } arrow } property => BodyOf(member, arrow, property.Type),
            _ => null,
        };

    private static Body BodyOf(SyntaxNode member, ArrowExpressionClauseSyntax arrow, TypeSyntax type)
    {
        string keyword = type.ToString() == "void" || arrow.Expression is ThrowExpressionSyntax ? "" : "return ";
        var span = TextSpan.FromBounds(arrow.SpanStart, member.Span.End);
        return new Body(span, $"{{ {keyword}{arrow.Expression}; }}", member is PropertyDeclarationSyntax);
    }

    private sealed record Body(TextSpan Span, string Block, bool IsProperty);

    private sealed record Branch(string File, Body Original, string Code);
}
