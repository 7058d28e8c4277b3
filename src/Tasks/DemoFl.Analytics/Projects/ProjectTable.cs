using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Plans;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Analytics.Projects;

/// <summary>
/// One version of a table as a project's schema reads it. The rules on earlier answers compare one question with another, and so miss two
/// subgroups of a new version that add up to an earlier total. A project therefore also compares the versions as wholes.
/// </summary>
/// <param name="Fields">The schema's fields that the owner's policy and mapping let the node read, without the identifier.</param>
/// <param name="Persons">A sketch with one entry for each person of the cohort, of all their values.</param>
/// <param name="Problems">Sentences for the owner about what does not fit.</param>
internal sealed record ProjectTable(int[] Fields, RowSetSketch.PersonSet Persons, string[] Problems)
{
    /// <summary>The number of persons in the whole table.</summary>
    public int AllPersons { get; private init; }

    private string Version => $"{Persons.Checksum:x16}";

    /// <summary>Reads the table once. Values that do not fit count as missing, so that other columns can still be asked about.</summary>
    /// <exception cref="InvalidDataException">The file is malformed.</exception>
    public static ProjectTable Read(OwnerTableSource source, ProjectTerms terms, CancellationToken cancellation)
    {
        var schema = ProjectRows.SchemaOf(terms.Schema!);
        List<string> problems = [];

        // An export may change all identifiers, and no approval of a project accepts them as values.
        var values = ProjectRows.FieldsOf(schema).Where(field => field != schema.Identifier);
        int[] fields = [.. values.Where(field => Succeeds(() => source.Open(schema, [field]).Dispose()))];
        using var rows = source.Open(schema, fields);
        rows.Warns = false;
        rows.TrackPersons(source.Person);
        var cohort = terms.Where is { } where ? new RowFilter(where, schema) : null;
        double[] row = new double[rows.Values.Length];
        List<ulong> hashes = [];
        List<bool> isInCohort = [];
        while (rows.Read())
        {
            cancellation.ThrowIfCancellationRequested();
            hashes.Add(TableVersion.HashOf(rows, fields));
            rows.Values.CopyTo(row);
            isInCohort.Add(cohort?.Keeps(row) != false);
        }

        Succeeds(() => rows.Misfits.RequireNone(source.Path));
        int[] own = [.. Enumerable.Range(0, hashes.Count).Where(index => index % source.Parts == source.Part)];
        var persons = rows.FindPersons();

        // Changes outside the cohort hide nobody in it.
        var sketch = SketchOf(Array.FindAll(own, index => isInCohort[index]), hashes, persons, OwnerBook.Open(source.Book).Salt);
        return new ProjectTable(fields, sketch, [.. problems.Distinct()]) { AllPersons = persons?.CountIn(own) ?? own.Length };

        bool Succeeds(Action read)
        {
            try
            {
                read();
                return true;
            }
            catch (Exception e) when (DisclosurePreview.IsFailure(e))
            {
                problems.AddRange(e.Message.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));
                return false;
            }
        }
    }

    /// <summary>Returns if the project may get answers from this version.</summary>
    /// <param name="source">The place of the table's log and decisions.</param>
    /// <param name="project">The project.</param>
    /// <param name="minRows">The fewest persons who hide each other.</param>
    /// <param name="isOutdated">Whether the file has changed again, which also ends a wait.</param>
    /// <exception cref="NoAnswerException">The owner's approval is missing.</exception>
    public void RequireApproval(OwnerTableSource source, ProjectGrant project, int minRows, Func<bool> isOutdated)
    {
        ProjectUse[] uses = [];
        ExactGroup.Enter(() => uses = OwnerBook.Open(source.Book).ProjectUses());
        if (RequestAfter(project, [.. uses.SelectMany(use => use.Tables)], minRows) is not { } request)
        {
            source.Consent.RequireEarlier(uses.Where(RestsOnApproval).Select(use => AskIn(use.Id).Id), isOutdated: isOutdated);
            return;
        }

        var versions = OwnedProject.RecordOf(source.Place, project.Terms.Name).Versions;
        source.Consent.RequireFurther(request, isOutdated, repeats: [.. versions.Where(WasAskedIn).Select(id => AskIn(id).Id)]);

        bool WasAskedIn(string version) => source.Consent.VersionOf(AskIn(version).Id) == Version;

        // A decision has only the last version of the table that was asked about.
        bool RestsOnApproval(ProjectUse use)
        {
            int position = Array.FindIndex(use.Tables, table => table.Checksum == Persons.Checksum);
            bool followsCloseOne = use.Tables.Take(position).Any(table => Persons.DistanceTo(table) < minRows);
            return position >= 0 && (WasAskedIn(use.Id) || followsCloseOne);
        }
    }

    private static Ask AskIn(string project) => new(AskKind.Question, $"question: changed table\nproject: {project}\n", Title: "");

    /// <summary>The request for a version that is close to one that has answered any project; null for any other.</summary>
    private Ask? RequestAfter(ProjectGrant project, RowSetSketch.PersonSet[] answered, int minRows)
    {
        if (answered.Any(earlier => earlier.Checksum == Persons.Checksum))
        {
            return null;
        }

        int[] close = [.. answered.Select(Persons.DistanceTo).Where(persons => persons < minRows)];
        if (close is [])
        {
            return null;
        }

        var finding = new RequestFinding(
            Risk.High,
            $"The project's rows differ in as few as {Prose.Count(close.Min(), "person")} from rows that it or another project got "
                + "answers from. Comparing old and new answers exposes their values, unless other sites' data has changed too.",
            "Deny until more persons have changed. If the change was a mistake, put the earlier table back."
        );
        return AskIn(project.Id) with
        {
            Title = $"The project {project.Terms.Name} on a changed table",
            Version = Version,
            Summary = new RequestSummary(finding, $"{Persons.Count:N0} persons", Columns: [])
            {
                Answers = "The project's analysts, administrators and the other sites get its further results.",
                Also = "Approval lets the project go on with this version of your table.",
            },
        };
    }

    private static RowSetSketch.PersonSet SketchOf(int[] rows, List<ulong> hashes, Persons? persons, ulong salt)
    {
        if (persons is not null)
        {
            var ofPersons = PersonSketch.Of(persons, rows, row => hashes[row], salt);
            return RowSetSketch.PersonSet.Of(persons.CountIn(rows), ofPersons);
        }

        var ofRows = new ColumnVersion(salt);
        Array.ForEach(rows, row => ofRows.Add(row: 0, hashes[row]));
        return RowSetSketch.PersonSet.Of(rows.Length, ofRows);
    }
}
