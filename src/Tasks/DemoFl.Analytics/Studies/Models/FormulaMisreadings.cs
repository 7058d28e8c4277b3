using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The parts of a formula that R reads otherwise. Parsing only collects them, because stored formulas must still open.</summary>
internal sealed class FormulaMisreadings
{
    /// <summary>The ways in which each variable is written, by its key. To R, each is a variable of its own.</summary>
    private readonly Dictionary<string, HashSet<Spelling>> _spellings = [];

    /// <summary>Each difference and its remedy, as a refusal states them.</summary>
    public List<string> Found { get; } = [];

    public void AddSpelling(RowExpression variable, bool isFactor, FactorReference? reference)
    {
        _spellings.TryAdd(variable.Key, []);
        _spellings[variable.Key].Add(new Spelling(isFactor, reference));
    }

    public void AddStrataInSum(Syntax strata) =>
        Found.Add(
            $"{strata.Source} is part of a sum in parentheses; write it as a term of its own, or cross it as in arm * {strata.Source}"
        );

    public void AddSiteColumn() =>
        Found.Add(
            "as the groups of a random intercept, site can mean the data owners or the schema's column of that name; for the column, add "
                + "centre = site to derive and write (1 | site:centre), and for the owners, take the column out of the schema"
        );

    /// <param name="removed">The operand after a minus.</param>
    /// <param name="vanished">The variables that it leaves without a term.</param>
    public void AddRemoval(Syntax removed, IEnumerable<RowExpression> vanished)
    {
        if (ChangesIntercept(removed))
        {
            Found.Add($"subtracting '{removed.Source}' reverses its intercept in R; write + 1 or - 1 outside the parentheses");
        }

        foreach (var variable in vanished)
        {
            if (_spellings.Remove(variable.Key, out var spellings) && spellings.Count > 1)
            {
                AddTwoSpellings(variable);
            }
        }
    }

    /// <summary>Looks at the finished terms.</summary>
    public void Examine(ModelFormula formula)
    {
        foreach (var variable in formula.Variables)
        {
            bool spellingMatters = ModelFormula.HasZerosAndOnes(variable) || formula.ReferenceOf(variable) is not null;
            if (spellingMatters && _spellings.GetValueOrDefault(variable.Key) is { Count: > 1 })
            {
                AddTwoSpellings(variable);
            }
        }

        string outcome = formula.Response.Kind == SyntaxKind.Name ? formula.Response.Value : formula.Response.Source;
        if (Array.Exists(formula.Terms, term => term is [var only] && formula.Variables[only].Name == outcome))
        {
            Found.Add($"the outcome '{outcome}' is also a term, which R would drop; leave it out of the right side");
        }

        foreach (var (name, _) in formula.Offsets.CountBy(offset => offset.Name).Where(offset => offset.Value > 1))
        {
            Found.Add($"the offset '{name}' is written more than once, and R would add it only once; write it once");
        }
    }

    private static bool ChangesIntercept(Syntax terms) =>
        terms.Kind == SyntaxKind.Number || ((terms.IsOperator("+") || terms.IsOperator("-")) && terms.Operands.Any(ChangesIntercept));

    private void AddTwoSpellings(RowExpression variable) =>
        Found.Add(
            $"the formula writes '{variable.Name}' in different ways, such as plain and in factor() or relevel(), which are different "
                + "variables in R; write it alike in every term"
        );

    private sealed record Spelling(bool IsFactor, FactorReference? Reference);
}
