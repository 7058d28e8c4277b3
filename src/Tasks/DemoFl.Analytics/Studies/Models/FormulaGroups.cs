using DemoFl.Analytics.Disclosure;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The parts of a formula that group rows: <c>strata(...)</c>, <c>cluster(x)</c> and <c>(1 | x)</c>.</summary>
internal sealed class FormulaGroups(ExpressionScope scope, FormulaMisreadings misreadings)
{
    private const string Site = "site";

    /// <summary>Whether the groups are written <c>site:x</c>, which says that each lies within one site.</summary>
    private bool _areLocal;

    /// <summary>The strata; null if the formula names none. Every stratum lies within a site.</summary>
    public SiteStrata? Strata { get; private set; }

    /// <summary>The groups of a random intercept. They are constant if each site is one group.</summary>
    public RowExpression? Random { get; private set; }

    /// <summary>The groups whose rows may be correlated.</summary>
    public RowExpression? Cluster { get; private set; }

    /// <summary>The groups within sites, if any.</summary>
    public RowExpression? Unit => (Random ?? Cluster) is { Fields.IsEmpty: false } group ? group : null;

    public bool IsEmpty => (Strata, Random, Cluster) is (null, null, null);

    public IEnumerable<RowExpression> Variables => (Strata?.Keys ?? []).Append(Unit).OfType<RowExpression>();

    /// <summary>The groups whose means weigh the rows, if any. The test has the indicators of plain factors' strata instead.</summary>
    public WeightGroups? Averaged
    {
        get
        {
            if (Random is { Fields.IsEmpty: false })
            {
                return new([Random.Source], BySize: true);
            }

            if (Strata is { Centre: not null })
            {
                return new([.. Strata.Keys.Select(key => key.Source)], BySize: false);
            }

            return null;
        }
    }

    /// <summary>Takes a part of the formula if it is one of these.</summary>
    /// <exception cref="ExpressionException">It is malformed, or contradicts another.</exception>
    public bool TryAdd(Syntax syntax)
    {
        switch (syntax)
        {
            case { Kind: SyntaxKind.Call, Value: "strata" }:
                var factors = syntax.Operands.Where(factor => !IsSite(factor)).Select(factor => scope.Bind(factor).RequireGroups());

                // A column named site may list several centres of one owner.
                bool hasCentres = syntax.Operands.Any(IsSite) && scope.Has(Site);
                var centre = hasCentres ? scope.BindGroup(Site) : Strata?.Centre;
                Strata = new SiteStrata([.. Strata?.Factors ?? [], .. factors]) { Centre = centre };
                break;
            case { Kind: SyntaxKind.Call, Value: "cluster", Operands: [var group] }:
                Cluster = GroupOf(syntax, group) is { Fields.IsEmpty: false } within
                    ? within
                    : throw syntax.Error("each site's own score would show; use strata(site) to allow for differences between sites");
                break;
            case { Kind: SyntaxKind.Operator, Value: "or", Operands: [var effect, var group] } when IsRandom(syntax, effect):
                Random = effect is { Kind: SyntaxKind.Number, Value: "1" }
                    ? GroupOf(syntax, group)
                    : throw syntax.Error("only intercepts can be random, as in (1 | patient)");
                break;
            default:
                return false;
        }

        return Random is null || Strata is null ? true : throw syntax.Error("a model takes strata or a random intercept, but not both");
    }

    /// <summary>The factor with which a call of <c>strata()</c> takes part in an interaction.</summary>
    /// <exception cref="ExpressionException">The call names the site, or several factors.</exception>
    public RowExpression FactorOf(Syntax strata)
    {
        if (strata.Operands.Any(IsSite))
        {
            throw strata.Error(
                "an interaction with the site would show each site's own effect; write + strata(site), whose result tests whether effects "
                    + "differ, and set by-site to ask the owners for their estimates"
            );
        }

        if (strata.Operands is not [var factor])
        {
            throw strata.Error("in an interaction, strata() takes one factor; write arm * strata(interaction(a, b))");
        }

        // The disclosure log notes merged categories by their source, and the strata themselves are never merged.
        var categories = Factors.AsFactor(scope.Bind(factor));
        return categories with { Name = strata.Source, Source = $"I({factor.Source})" };
    }

    /// <summary>The doubts about what the groups mean. They depend only on the formula and the schema.</summary>
    public IEnumerable<Diagnostic> Warnings()
    {
        if (Unit is { HasLevels: true, Name: var name } && !_areLocal)
        {
            string local = Cluster is null ? $"(1 | site:{name})" : $"cluster(site:{name})";
            yield return StudyCodes.GroupsSpanSites.Of(
                name,
                $"All sites share the categories of '{name}', so a group may span sites. It then counts as a separate group at "
                    + $"each, and the standard errors can be much too small. If every group lies within one site, write {local}."
            );
        }
    }

    private static bool IsSite(Syntax syntax) => syntax is { Kind: SyntaxKind.Name, Value: Site };

    /// <summary>A bar between two conditions is their disjunction, as it is everywhere else.</summary>
    private bool IsRandom(Syntax bar, Syntax left)
    {
        try
        {
            return bar.Source.Contains('|', StringComparison.Ordinal) && scope.Bind(left).Type != Tables.FieldType.YesNo;
        }
        catch (ExpressionException) when (left.Kind == SyntaxKind.Operator && left.Value is "+" or "-")
        {
            return true;
        }
    }

    private RowExpression GroupOf(Syntax term, Syntax group)
    {
        if (group is { Kind: SyntaxKind.Operator, Value: ":", Operands: [var left, var right] } && IsSite(left) != IsSite(right))
        {
            _areLocal = true;
            group = IsSite(left) ? right : left;
        }

        if (Random is not null || Cluster is not null || group.Kind != SyntaxKind.Name)
        {
            throw term.Error("a model takes one column as its groups; nested and crossed groups are not supported");
        }

        if (IsSite(group) && scope.Has(Site))
        {
            misreadings.AddSiteColumn();
        }

        return IsSite(group) ? RowExpression.One with { Name = Site } : scope.BindGroup(group.Value);
    }
}
