using System.Text;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds.Functions;

namespace DemoFl.JobCode;

/// <summary>A call whose result stays at the site as columns. A rehearsal has no project, so it only checks them.</summary>
/// <param name="job">The job.</param>
/// <param name="call">The call.</param>
/// <param name="layout">Its layout.</param>
internal sealed class KeepingCall(FunctionsOffer job, FunctionCall call, KeptLayout layout)
{
    /// <summary>The same at all sites, and different for any other run, code, cohort, call or history of calls.</summary>
    private string Version =>
        $"{Hash256.Of(Encoding.UTF8.GetBytes($"{job.Offer.Run}\n{job.Offer.Terms.CodeSha256}\n{job.Offer.Terms.Plan}\n{call.Hash}"))}"[
            ..KeptLayout.VersionLength
        ];

    /// <summary>Null unless the call keeps columns.</summary>
    public static KeepingCall? Of(FunctionsOffer job, FunctionCall call) => call.Layout is KeptLayout kept ? new(job, call, kept) : null;

    /// <exception cref="NoAnswerException">The job cannot keep these columns.</exception>
    public void RequireAllowed()
    {
        if (job.Data.Handover is null || (job.Workspace is null && job.Rehearsal is null))
        {
            throw new NoAnswerException(
                "the job is in no project that allows kept columns; propose one with a schema and max-kept-columns"
            );
        }

        job.Workspace?.Workspace.RequireRoomFor(layout, Version);
    }

    /// <summary>Stores a function's result, and returns the call's. Only the version in that leaves the site.</summary>
    /// <param name="result">The function's result.</param>
    /// <param name="account">Has the digests of the table that the function was given, and of the call's earlier result.</param>
    /// <param name="cancellation">Interrupts the reading of the table.</param>
    /// <exception cref="CallFaultException">The result does not fit the layout or an earlier one, or the table has changed.</exception>
    public MapValue Store(CallValue? result, CallAccount account, CancellationToken cancellation)
    {
        var columns = layout.ColumnsOf(result, job.Data.Table!.Value.Rows);
        if (job.Workspace is not { Workspace: var workspace, Writer: var writer })
        {
            return KeptLayout.ResultFor(Version);
        }

        // A repeated call must not give its version other values, even after the workspace has been emptied.
        var kept = KeptLayout.ResultFor(Version);
        kept.Items["columns"] = new TextValue(SiteData.DigestOf(new TableValue(job.Data.Table.Value.Rows, columns)));
        account.RequireRepeatable(kept);

        // Rows outside the cohort may have moved since the job began, so the places are found anew, between two equal digests.
        string data = workspace.Digest();
        var table = job.Data.Handover!.Read(job.Data.Source(), cancellation);
        if (SiteData.DigestOf(table.Value) != account.Job!.Data || workspace.Digest() != data)
        {
            throw new CallFaultException(CallFault.DataChanged, "the data differs from that of the job's first call");
        }

        var whole = new TableValue(table.AllRows, Array.ConvertAll(columns, column => ForAllRows(column, table)));
        workspace.Keep(new KeptCall(Version, data, Array.ConvertAll(columns, column => column.Name)), whole, writer);
        return kept;
    }

    /// <summary>The column is missing in the rows outside the job's cohort.</summary>
    private static ValueColumn ForAllRows(ValueColumn column, HandedTable table)
    {
        double[] values = new double[table.AllRows];
        Array.Fill(values, double.NaN);
        foreach (var (index, row) in table.Cohort.Index())
        {
            values[row] = column.Numbers[index];
        }

        return column with
        {
            Numbers = values,
        };
    }
}
