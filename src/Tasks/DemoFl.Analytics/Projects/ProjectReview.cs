using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Tables;

namespace DemoFl.Analytics.Projects;

/// <summary>Words the request for a project, after comparing it with the owner's data. Nothing of it leaves the site.</summary>
/// <param name="project">The project.</param>
/// <param name="log">The dataset's disclosure log.</param>
/// <param name="source">The owner's table; null if the project has no schema.</param>
/// <param name="table">That table as the schema reads it, or null.</param>
internal sealed class ProjectReview(ProjectGrant project, OwnerTableSource log, OwnerTableSource? source, ProjectTable? table)
{
    private readonly ProjectTerms _terms = project.Terms;

    /// <summary>Whether the node can run any site functions.</summary>
    public required bool RunsFunctions { get; init; }

    /// <summary>The tasks of its kinds of work that the owner's policy refuses.</summary>
    public required string[] RefusedTasks { get; init; }

    public Ask ToRequest()
    {
        var request = ProjectWords.RequestOf(_terms, Persons());
        var summary = request.Summary!;
        List<string> remarks = [];
        List<string> details = [.. request.Details];
        if (RefusedTasks is not [])
        {
            string tasks = RequestWords.List(RefusedTasks, words: 3);
            remarks.Add($"Your policy refuses its {tasks}, even if you approve.");
            string remedy = "Such jobs fail until your policy lists their tasks under subjects, and training until it also accepts that.";
            details.AddRange(ProjectWords.Section("Your policy refuses these tasks of the project:", [.. RefusedTasks, remedy]));
        }

        if (new EarlierSets(log).FindingFor(_terms.Name, _terms.Sites, _terms.MinSites) is not null)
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

        var record = OwnedProject.RecordOf(project.Place, _terms.Name);
        if (EarlierVersion() is { } earlier)
        {
            string state = earlier.Decision.State == RequestState.Replaced ? "approved" : $"{earlier.Decision.State}".ToLowerInvariant();
            string[] changes = ChangesFrom(earlier, record.Narrowing.AppliedTo(_terms.Scope));
            string listed = changes is [] ? "nothing within your narrowed terms" : string.Join("; ", changes);
            summary = summary with { Changed = $"Since the version that you {state}: {RequestWords.Clipped($"{listed}.", words: 16)}" };
            const string Lasting = "Your narrowed terms and the questions that you have denied hold for this version too.";
            string replacing = earlier.IsApproved ? "Approving it replaces the earlier version, also for running jobs." : "";
            details.InsertRange(
                0,
                ProjectWords.Section($"Changed since the version that you {state}:", [.. changes, $"{Lasting} {replacing}".Trim()])
            );
        }

        if (record.IsEnded)
        {
            summary = summary with { Changed = $"You have ended this project, and approving opens it again. {summary.Changed}".Trim() };
        }

        return request with
        {
            Summary = summary with { Also = string.Join(' ', remarks.Append(summary.Also)) },
            Details = [.. details],
        };
    }

    /// <summary>The approved version, or else the newest other one that the owner has decided on.</summary>
    private OwnedProject? EarlierVersion()
    {
        var others = Array.FindAll(OwnedProject.VersionsOf(project.Place, _terms.Name), version => version.Id != project.Id);
        return Array.Find(others, version => version.IsApproved) ?? Array.FindLast(others, version => version.Decision.IsRefusal);
    }

    /// <summary>Compares the terms that would hold at this site.</summary>
    private string[] ChangesFrom(OwnedProject earlier, ProjectScope scope)
    {
        List<string> changes = [.. ProjectWords.Terms(_terms, scope).Except(ProjectWords.Terms(earlier.Terms, earlier.Scope))];
        changes.AddRange(ProjectWords.ChangedLimits(earlier.Scope, scope));
        changes.AddRange(_terms.Leaders == earlier.Terms.Leaders ? [] : [$"leaders: at least {_terms.Leaders}"]);
        changes.AddRange(_terms.Schema == earlier.Terms.Schema ? [] : ["the schema"]);
        changes.AddRange(_terms.Purpose == earlier.Terms.Purpose ? [] : ["the purpose"]);
        return [.. changes];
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
