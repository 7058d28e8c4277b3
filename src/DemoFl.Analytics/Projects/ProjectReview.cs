using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Analytics.Projects;

/// <summary>Words the request for a project, after comparing it with the owner's data. Nothing of it leaves the site.</summary>
/// <param name="project">The project.</param>
/// <param name="source">The owner's table; null if the project has no schema.</param>
/// <param name="table">That table as the schema reads it, or null.</param>
internal sealed class ProjectReview(ProjectConsent project, OwnerTableSource? source, ProjectTable? table)
{
    private readonly ProjectTerms _terms = project.Terms;

    /// <summary>Whether the node can run any site functions.</summary>
    public required bool RunsFunctions { get; init; }

    public OwnerRequest ToRequest()
    {
        var request = ProjectWords.RequestOf(_terms, Persons());
        var summary = request.Summary!;
        List<string> remarks = [];
        List<string> details = [.. request.Details];
        if (new EarlierSets(project.Place).FindingFor(_terms.Name, _terms.Sites, _terms.MinSites) is not null)
        {
            remarks.Add("Its sites differ from an earlier job's, so you will be asked about that.");
        }

        if (!RunsFunctions && _terms.Scope.Work.Contains(ProjectWork.Functions))
        {
            remarks.Add("Its site functions fail until you set --code-python or --code-rscript.");
        }

        if (source is not null && table is not null)
        {
            var (readings, doubtful) = ColumnReadings.Describe(source, ProjectRows.SchemaOf(_terms.Schema!), table.Fields);
            remarks.AddRange(doubtful is [] ? [] : ["Check below how the schema reads your columns, which can single out a person."]);
            remarks.AddRange(table.Problems is [] ? [] : ["Some columns do not fit."]);
            details.AddRange(ProjectWords.Section("Your table does not fit, so questions on these columns will fail:", table.Problems));
            details.AddRange(ProjectWords.Section("The schema reads your columns like this:", readings));
        }

        return request with
        {
            Summary = summary with { Also = string.Join(' ', remarks.Append(summary.Also)) },
            Details = [.. details],
        };
    }

    private string Persons()
    {
        if (source is null || table is null)
        {
            return "The whole dataset, whose persons nobody counts";
        }

        string all = $"your {table.AllPersons:N0} persons";
        if (_terms.Where is not { } cohort)
        {
            return $"All {all}";
        }

        try
        {
            var schema = ProjectRows.SchemaOf(_terms.Schema!);
            var filter = new RowFilter(cohort, schema);
            using var rows = source.Open(schema, [.. filter.Condition.Fields]);
            rows.Warns = false;
            rows.TrackPersons(source.Person);
            var read = OwnerTable.Read(rows, [.. filter.Condition.Fields], source.Path, salt: 0, IsOwn, CancellationToken.None);
            var isKept = OwnerTable.ReaderOf(filter.Condition, field => read[field]);
            return DisclosurePreview.PersonsIn(read, read.All.Where(row => isKept(row) == 1));
        }
        catch (Exception e) when (DisclosurePreview.IsFailure(e))
        {
            return $"Up to all {all}";
        }

        bool IsOwn(long row) => row % source.Parts == source.Part;
    }
}
