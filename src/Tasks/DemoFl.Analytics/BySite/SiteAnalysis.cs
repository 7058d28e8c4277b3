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

    /// <summary>The pooled rule on an outcome or event, applied to one site's rows.</summary>
    public static string? ObjectionTo(RowExpression outcome, bool isEvent, Study study, StudyRows rows)
    {
        if (!isEvent)
        {
            return ObjectionToValues(outcome with { Levels = [] }, study, rows);
        }

        var events = Tabulation.Of().Where(outcome, "event", happened => happened != 0);
        if (study.Analysis.Survival is { } survival)
        {
            return TooFew(study, Tested(study, PersonsIn(rows, events)), "have the event") ?? ObjectionToValues(survival.Time, study, rows);
        }

        var others = Tabulation.Of().Where(outcome, "no event", happened => happened == 0);
        return TooFew(study, Tested(study, PersonsIn(rows, events, others)), $"are in a class of '{outcome.Name}'");
    }

    /// <summary>The pooled rule on a variable within groups: no small category, or enough values other than the most frequent.</summary>
    public static string? ObjectionToValues(RowExpression variable, Study study, StudyRows rows, params RowExpression[] by)
    {
        string name = $"'{variable.Name}'{(by is [var group] ? $", within a group of '{group.Name}'" : "")}";
        if (variable.HasLevels)
        {
            return TooFew(study, Tested(study, PersonsIn(rows, Tabulation.Of([.. by, variable]))), $"are in a category of {name}");
        }

        var known = PersonsIn(rows, Tabulation.Of(by).Where(variable, "known", double.IsFinite));
        var varying = PersonsIn(rows, Tabulation.Of(by).Varying(variable)).Zip(known).Where(cell => cell.Second > 0);
        return TooFew(study, varying.Select(cell => cell.First), $"differ from the rest in {name}");
    }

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

    /// <summary>A site's persons in each cell.</summary>
    private static IEnumerable<long> PersonsIn(StudyRows rows, params Tabulation[] tables) =>
        tables.SelectMany(table => rows.Tabulate(table with { IsScreen = true }, withNoise: false));

    /// <summary>The objection to cells of which one has too few of a site's persons, or null.</summary>
    private static string? TooFew(Study study, IEnumerable<long> cells, string predicate) =>
        cells.Any(persons => persons < study.MinRows) ? $"too few of your persons {predicate} ({MinimumOf(study)})" : null;

    private static string MinimumOf(Study study) =>
        $"at least {study.MinRows} are required{(study.Cohort.Unit is { } unit ? $", counting each '{unit.Name}' once" : "")}";

    private static Measure[] Undefined(Measure[] figures) => Array.ConvertAll(figures, figure => new Measure(figure.Name, double.NaN));

    /// <summary>The cells that need the minimum count. As in pooled tables, only level strict includes the empty ones.</summary>
    private static IEnumerable<long> Tested(Study study, IEnumerable<long> cells) => cells.Where(persons => persons > 0 || study.IsStrict);
}
