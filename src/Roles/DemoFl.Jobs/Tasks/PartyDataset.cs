using DemoFl.Analytics;
using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Plans;
using DemoFl.Analytics.Projects;
using DemoFl.Consent;

namespace DemoFl.Jobs;

/// <summary>A party's dataset, loaded on demand.</summary>
/// <param name="Column">Reads a column by name, with NaN for missing values.</param>
/// <param name="Source">Opens the whole table.</param>
/// <param name="MinRows">Minimum number of rows, over all parties, behind any exact statistic.</param>
/// <param name="KeepsBook">Whether the disclosure log is kept.</param>
internal sealed record PartyDataset(Func<string, IReadOnlyList<double>> Column, Func<OwnerTableSource> Source, int MinRows, bool KeepsBook)
{
    /// <summary>The job's gate; null to keep the dataset's own.</summary>
    public Gate? Gate { get; init; }

    /// <inheritdoc cref="Gate.Project"/>
    public ProjectGrant? Project => Gate?.Project;

    /// <inheritdoc cref="OwnerTableSource.MaySettle"/>
    public bool MaySettle { get; init; }

    /// <inheritdoc cref="OwnerTableSource.NameOfSite"/>
    public Func<string, string?> NameOfSite { get; init; } = _ => null;

    /// <inheritdoc cref="OwnerTableSource.HasPrivateJobs"/>
    public Func<bool> HasPrivateJobs { get; init; } = () => false;

    /// <summary>The table for a <see cref="QueryLog"/>.</summary>
    public OwnerTableSource LoggedSource()
    {
        var table = Source();
        table = table with
        {
            Gate = Gate ?? table.Gate,
            MaySettle = MaySettle,
            KeepsBook = KeepsBook,
            IsOwnJob = IsOwnJob,
            NameOfSite = NameOfSite,
            HasPrivateJobs = HasPrivateJobs,
        };

        // A plan announces all its columns, and its rating also reads those of earlier answers, which the project may lack.
        return Project is null || Plan is not null ? table : ProjectRows.Confine(table);
    }

    /// <summary>The row filter of training or trees that the job announced, and the owner has seen; null for none.</summary>
    public string? Filter { get; init; }

    /// <inheritdoc cref="OwnerTableSource.AcceptsCloseRows"/>
    public Func<bool> AcceptsCloseRows { get; init; } = () => false;

    /// <summary>The study plan that the job announced; null for none.</summary>
    public PlanOffer? Plan { get; init; }

    /// <summary>Computes the calls of the announced job of site functions; null for any other job.</summary>
    public ISiteCalls? Calls { get; init; }

    /// <summary>Sees the site's own figures, and decides on their release. For a table, see <see cref="SiteOwner.Of"/>.</summary>
    public SiteOwner Owner { get; init; } = new("");

    /// <summary>Whether the owner's own trainer holds the data.</summary>
    public bool HasTrainer { get; init; }

    /// <inheritdoc cref="OwnerTableSource.IsAudited"/>
    public bool IsAudited { get; init; }

    /// <summary>The disclosure log and the approvals of a trainer's data, which cannot be opened; null if no log is kept.</summary>
    public OwnerTableSource? TrainerLog()
    {
        if (Owner.Book is null)
        {
            return null;
        }

        return new OwnerTableSource(Owner.Data, (schema, fields) => Source().Open(schema, fields))
        {
            FindBook = Owner.Book,
            PlaceName = Owner.Name,
            Gate = Owner.Gate,
            IsAudited = IsAudited,
            NameOfSite = NameOfSite,
            HasPrivateJobs = HasPrivateJobs,
        };
    }

    private bool IsOwnJob { get; init; }

    /// <summary>The same dataset for a job that its owner has started, whose plan or filter therefore needs no approval.</summary>
    public PartyDataset ForOwnJob(JobValues job, string site) =>
        this with
        {
            IsOwnJob = true,
            MaySettle = job.SettleAfter() is not null,
            Owner = new SiteOwner(site)
            {
                Book = Owner.Book,
                Tell = Owner.Tell,
                Consents = job.Get(SiteKeys.BySite) && Owner.Consents != false,
            },
            Filter = SubmittedExpressions.Apply(job).TextOf(CohortKeys.Where),
            Plan = job.Task.PlanOf(job) is { } plan ? new PlanOffer(plan, site) { NeedsApproval = false } : null,
        };

    /// <summary>The table for trees, whose rounds must use the announced filter.</summary>
    public OwnerTableSource FilteredSource() =>
        LoggedSource() with
        {
            AdmitsFilter = filter => filter == Filter,
            AcceptsCloseRows = AcceptsCloseRows,
        };
}
