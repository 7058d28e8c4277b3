using DemoFl.Analytics.Studies;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.BySite;

/// <summary>The part of a finished <see cref="Analysis"/> that each site can repeat on its own rows.</summary>
/// <param name="Sheet">The figures.</param>
/// <param name="GroupsAt">Computes them for a site that has rows.</param>
internal sealed record SiteAnalysis(SiteSheet Sheet, Func<StudyRows, OwnGroup[]> GroupsAt)
{
    /// <summary>A further rule for the whole sheet. It returns a clause for the owner, or null.</summary>
    public Func<StudyRows, string?> ObjectionAt { get; init; } = _ => null;

    /// <summary>A site's persons in each cell.</summary>
    public static IEnumerable<long> PersonsIn(StudyRows rows, params Tabulation[] tables) =>
        tables.SelectMany(table => rows.Tabulate(table with { IsScreen = true }, withNoise: false));

    /// <summary>The objection to cells of which one has too few of a site's persons, or null.</summary>
    public static string? TooFew(Study study, IEnumerable<long> cells, string predicate) =>
        cells.Any(persons => persons < study.MinRows) ? $"fewer than {study.MinRows} of your persons {predicate}" : null;

    /// <summary>The pooled rule on an outcome or event, applied to one site's rows.</summary>
    public static string? ObjectionTo(RowExpression outcome, Study study, StudyRows rows)
    {
        if (study.Analysis.Survival is not { } survival)
        {
            return ObjectionToConstant(outcome, study, rows);
        }

        var events = Tabulation.Of().Where(outcome, "event", happened => happened != 0);
        return TooFew(study, PersonsIn(rows, events), "have the event") ?? ObjectionToConstant(survival.Time, study, rows);
    }

    /// <summary>The rule that enough of a site's persons differ from its most frequent value.</summary>
    public static string? ObjectionToConstant(RowExpression variable, Study study, StudyRows rows) =>
        TooFew(study, PersonsIn(rows, Tabulation.Of().Varying(variable)), $"differ from the rest in '{variable.Name}'");

    /// <summary>The rule on small categories. As in pooled tables, level strict shows no empty one either.</summary>
    public static string? ObjectionToCategories(RowExpression factor, Study study, StudyRows rows)
    {
        var cells = PersonsIn(rows, Tabulation.Of(factor)).Where(persons => persons > 0 || study.IsStrict);
        return TooFew(study, cells, $"are in a category of '{factor.Name}'");
    }

    public static Measure[] Undefined(Measure[] figures) => Array.ConvertAll(figures, figure => new Measure(figure.Name, double.NaN));

    public OwnSheet At(Study study, StudyRows rows)
    {
        string question = $"{study.State.Question}";
        if (rows.Count == 0)
        {
            return new OwnSheet(question, 0, Array.ConvertAll(Sheet.Groups, group => new OwnGroup(Undefined(group.Pooled))));
        }

        return new OwnSheet(question, rows.Count, GroupsAt(rows))
        {
            Objection = TooFew(study, PersonsIn(rows, Tabulation.Of()), "are in the question") ?? ObjectionAt(rows),
        };
    }
}
