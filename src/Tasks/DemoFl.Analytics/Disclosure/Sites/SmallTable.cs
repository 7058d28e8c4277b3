using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// Decides whether a site is too small for a study whose sites may settle. The analyst learns the verdict, so it is about the whole table.
/// One about the cohort would tell a person's value: a filter can keep m - 1 known persons, and one more only if that value fits.
/// </summary>
internal static class SmallTable
{
    /// <summary>The sentences for an owner's request.</summary>
    public static string Notice(string counted, int minRows, int minSites) =>
        $"The job may go on without sites that are too small or away, as long as {minSites} remain. Your node compares that set with "
        + $"earlier ones. If your {counted} has fewer than {minRows} persons, the analyst learns that.";

    /// <summary>Returns unless the job may settle, and the table has fewer than <paramref name="minRows"/> persons.</summary>
    /// <exception cref="NoAnswerException">The site is too small.</exception>
    public static void Decline(OwnerTableSource source, TableSchema schema, int minRows, CancellationToken cancellation)
    {
        if (source.MaySettle && PersonsIn(source, schema, cancellation) < minRows)
        {
            throw new NoAnswerException($"its table has fewer than {minRows} persons") { Cause = DeclineCause.TooSmall };
        }
    }

    private static int PersonsIn(OwnerTableSource source, TableSchema schema, CancellationToken cancellation)
    {
        using var file = source.Open(schema, []);
        var reader = new PersonReader(file.Table, source.Person);
        while (file.Read())
        {
            cancellation.ThrowIfCancellationRequested();
            reader.Add();
        }

        int[] own = [.. Enumerable.Range(0, reader.Rows).Where(row => row % source.Parts == source.Part)];
        return reader.FindForJob(hasEpsilon: false)?.CountIn(own) ?? own.Length;
    }
}
