using DemoFl.Hosting.Ledgers;
using DemoFl.Jobs;
using DemoFl.Ledger;

namespace DemoFl.Hosting.Runs;

// Release 2 ignored some schema properties that are now part of the job's hash, so its runs resume without them.
internal static partial class StoredJob
{
    /// <summary>A ledger's settings: with release 2's schema if only that matches the stored terms, otherwise as given.</summary>
    public static JobValues ForLedger(string folder, JobValues values)
    {
        var ledger = new LedgerFolder(Path.Combine(folder, LedgerRun.FolderName));
        if (!values.HasSchema || !ledger.Exists)
        {
            return values;
        }

        var terms = OrNull(() => ledger.States().First().Terms);
        if (terms?.Table is not { } stored)
        {
            return values;
        }

        values = WithStoredNotes(folder, values.OfStoredRun());
        if (Array.Find(values.WithEarlierExpressions(), Matches) is { } begun)
        {
            return begun;
        }

        var earlier = values.WithRelease2Schema();
        if (Matches(values) || !Matches(earlier))
        {
            return values;
        }

        Warn(folder);
        return earlier;

        bool Matches(JobValues candidate) => OrNull(() => LedgerJob.TaskOf(candidate))?.Hash == stored;
    }

    private static void Warn(string folder) =>
        DiagnosticSink.Report(
            GeneralCodes.SchemaReadAsBefore.Of(
                $"the run in {folder} resumes with its schema as release 2 read it, without format, decimalChar, groupChar, "
                    + "exclude, exclusive bounds and further trueValues or falseValues. Start a new run to apply them."
            )
        );

    /// <summary>The ways in which a stored run may have read its settings, the current one first.</summary>
    private static JobValues[] ReadingsOf(JobValues values) => [values, values.WithRelease2Schema()];
}
