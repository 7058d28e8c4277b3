using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Trees;

/// <summary>Chooses the numbers from which a party's draws follow. A run that is under way keeps the kind that it began with.</summary>
/// <param name="source">The party's dataset.</param>
/// <param name="run">The run.</param>
internal sealed class PartyDraws(OwnerTableSource source, RunId run)
{
    /// <summary>The numbers of a new run: one for all rows of a person.</summary>
    public static ulong[] New(Persons? persons, ulong[] byRow) =>
        persons is null ? byRow : [.. Enumerable.Range(0, persons.Rows).Select(row => Mixing.Of(persons.KeyOf(row)))];

    /// <summary>The numbers of this run.</summary>
    /// <param name="progress">The run's state.</param>
    /// <param name="persons">The person of each row, or null.</param>
    /// <param name="byRow">The <see cref="RowIdentities"/>.</param>
    /// <exception cref="NoAnswerException">The run could hold out rows or persons on which it has trained.</exception>
    public ulong[] Of(TreeProgress progress, Persons? persons, ulong[] byRow)
    {
        if (source.Draws is not { } log || progress.Settings is { HeldOut: 0, RowShare: >= 1 })
        {
            return New(persons, byRow);
        }

        if (progress.Round == 0 && progress.Growing[0].Depth == 0)
        {
            log.Add(new RunDraws($"{run}", TreeRun.Subject, byRow.Length, DigestOf(byRow), ByPerson: persons is not null));
            return New(persons, byRow);
        }

        // Without an entry, nothing shows that the run has drawn by person.
        var begun = log.Find(run);
        if (begun is { ByPerson: true } && persons is not null)
        {
            return New(persons, byRow);
        }

        if (progress.Settings.HeldOut > 0 && ObjectionTo(begun, persons, byRow) is { } objection)
        {
            throw new NoAnswerException(objection);
        }

        return byRow;
    }

    private static string? ObjectionTo(RunDraws? begun, Persons? persons, ulong[] byRow)
    {
        if (persons is not null)
        {
            return "its persons have several rows, but this run holds out rows and not persons; begin a new run";
        }

        // Another order, and appended rows that leave the others' draws alone, do no harm.
        if (begun is not null && (begun.ByPerson || begun.Digest != DigestOf(byRow.Take(begun.Rows))))
        {
            return "its table has changed since this run began, so the trees would be evaluated on rows that they were grown on; "
                + "restore the table, or begin a new run";
        }

        return null;
    }

    private static ulong DigestOf(IEnumerable<ulong> rows) => rows.Aggregate(0UL, (digest, row) => digest + row);
}
