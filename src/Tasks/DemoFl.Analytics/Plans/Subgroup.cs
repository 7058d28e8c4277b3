using DemoFl.Analytics.Studies;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Plans;

/// <summary>A plan's model on the rows of its filter. Its relation to other filters follows from the schema alone.</summary>
internal sealed class Subgroup
{
    private static readonly (string, string)[] Opposites = [("<", ">="), ("<=", ">"), ("==", "!="), ("in", "not in")];

    private readonly RepresentativeRows _rows;
    private readonly (Syntax Syntax, ProbedExpression Probed)[] _conditions;

    public Subgroup(string name, StudyFindings findings)
    {
        Name = name;
        Findings = findings;
        _rows = new RepresentativeRows(findings.Study.Analysis);
        _conditions = Array.ConvertAll(_rows.Conjuncts(), part => (part, _rows.Probe(part)));
    }

    public string Name { get; }

    public StudyFindings Findings { get; }

    public Study Study => Findings.Study;

    public ExposureEffect Effect => Findings.Exposure!;

    private IEnumerable<string> Keys => _conditions.Select(condition => condition.Probed.Expression.Key);

    /// <summary>Whether the other's filter has all conditions of this one, and so selects some of its rows.</summary>
    public bool Contains(Subgroup other)
    {
        var addedSites = other.Study.State.Parties.Except(Study.State.Parties);
        return !Keys.Except(other.Keys).Any() && !addedSites.Any();
    }

    public bool IsAdjustedLike(Subgroup other) => Effect.AdjustmentKey == other.Effect.AdjustmentKey;

    /// <summary>Whether the two estimates are known to rest on different persons, and to be adjusted alike.</summary>
    public bool IsComparableWith(Subgroup other) =>
        IsAdjustedLike(other) && HasIndependentRows(Study) && HasIndependentRows(other.Study) && IsDisjointFrom(other);

    private static bool HasIndependentRows(Study study) => !study.Counts.HasRepeats && study.Cohort.Unit is null;

    /// <summary>Whether a condition of this filter rules out one of the other's.</summary>
    private bool IsDisjointFrom(Subgroup other)
    {
        foreach (var own in _conditions)
        {
            foreach (var theirs in other._conditions)
            {
                if (Exclude(own.Probed, theirs.Probed) || Negate(own.Syntax, other, theirs.Syntax))
                {
                    return true;
                }
            }
        }

        return false;
    }

    private bool Exclude(ProbedExpression one, ProbedExpression other)
    {
        bool shareField = one.Expression.Fields.Overlaps(other.Expression.Fields);
        if (!shareField || _rows.For(one, other) is not { } rows)
        {
            return false;
        }

        return !Array.Exists(rows, row => one.Expression.Evaluate(row) == 1 && other.Expression.Evaluate(row) == 1);
    }

    /// <summary>Whether two conditions are opposite comparisons of the same computed value, for which no rows can be listed.</summary>
    private bool Negate(Syntax own, Subgroup other, Syntax theirs)
    {
        if (own is { Value: "not", Operands: [var negated] })
        {
            return KeyOf(negated) == other.KeyOf(theirs);
        }

        if (theirs is { Value: "not", Operands: [var inner] })
        {
            return KeyOf(own) == other.KeyOf(inner);
        }

        bool areOpposite = Opposites.Contains((own.Value, theirs.Value)) || Opposites.Contains((theirs.Value, own.Value));
        return areOpposite && KeyOf(own with { Value = theirs.Value }) == other.KeyOf(theirs);
    }

    private string KeyOf(Syntax syntax) => Study.Analysis.Scope.Bind(syntax).Key;
}
