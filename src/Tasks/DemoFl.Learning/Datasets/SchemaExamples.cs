using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>
/// Reads an owner's file into training examples under a schema. Rows that lack a target or fail the filter are skipped. For differential
/// privacy they are kept as blank rows, so that neither the row count nor the held-out rows depend on the task or on any cell.
/// </summary>
internal static class SchemaExamples
{
    /// <summary>The key in an exception's data that marks a table without a row that passes the filter.</summary>
    public const string NoRowPasses = nameof(NoRowPasses);

    /// <returns>The examples, the filter's effect, and the examples' identifiers if the task draws by them.</returns>
    /// <exception cref="InvalidDataException">The file violates the schema; the message lists all violations.</exception>
    public static (Dataset Examples, FilterCounts? Filtered, Persons? Identified) Read(
        string path,
        TableTask task,
        TableMapping? mapping,
        TableOptions options,
        bool forPrivacy = false,
        PersonChoice? person = null
    )
    {
        using var rows = SchemaRows.Open(path, task.Schema, mapping, options);
        rows.Clamps = forPrivacy;
        rows.Filter = task.Filter;
        rows.TrackPersons(person ?? PersonChoice.EachRow);
        int target = task.Schema.Target!.Value,
            width = task.Inputs.All.Length;
        if (!rows.HasTarget)
        {
            rows.Misfits.Add(MisfitKind.NoColumn, task.Target);
        }

        if (task.IsAgreed)
        {
            rows.SurveyValues();
        }

        var features = new FeatureRows(width);
        var targets = new List<float>();
        var labelled = new LabelledRows(rows);
        while (labelled.Read())
        {
            if (!double.IsNaN(rows[target]))
            {
                task.Inputs.Write(rows, features.Add(targets.Count));
                targets.Add((float)rows[target]);
            }
            else if (forPrivacy)
            {
                features.Add(targets.Count).Fill(Dataset.Blank);
                targets.Add(0);
            }

            if (!task.IsAgreed)
            {
                RequireValues(rows, task.Schema);
            }

            if ((targets.Count + 1L) * width > Dataset.MaxTableValues)
            {
                throw new InvalidDataException($"{path}: the table has more than {Dataset.MaxTableValues} values; split it.");
            }
        }

        if (forPrivacy)
        {
            rows.RequireColumns(path);
        }
        else
        {
            rows.Misfits.RequireNone(path);
        }

        var names = new TableNames(
            [.. task.Inputs.All.Select(i => i.Name)],
            task.Target.Name,
            task.Objective.IsRegression ? null : task.Target.Levels
        )
        {
            AreGiven = true,
        };
        if (targets.Count == 0 && task.Filter is { } filter && rows.Filtered.Dropped > 0)
        {
            throw new InvalidDataException($"{path}: no row passes the filter '{filter.Text}'. Check the filter and the table.")
            {
                Data = { [NoRowPasses] = true },
            };
        }

        var everyone = rows.FindPersons();
        var persons = labelled.PersonsAmong(everyone);
        if (targets.Count == 0)
        {
            throw new InvalidDataException($"{path}: no row has a value of '{task.Target.Name}', the target column.");
        }

        Dataset examples;
        if (task.Objective.IsRegression)
        {
            examples = new Dataset(features, [.. targets], names) { Persons = persons };
        }
        else
        {
            int[] labels = [.. targets.Select(label => (int)label)];
            examples = new Dataset(features, labels, task.Objective.Outputs, names) { Persons = persons };
        }

        if (forPrivacy)
        {
            PublicBounds.WarnOfLooseBounds(path, task, examples);
        }

        var filtered = task.Filter is null ? (FilterCounts?)null : labelled.CountsAmong(everyone);
        if (!task.DrawsByPerson || forPrivacy)
        {
            return (examples, filtered, Identified: null);
        }

        return (examples, filtered, persons ?? rows.IdentifyPersons()?.Among(labelled.Kept));
    }

    /// <summary>Reports missing values, which are imputed only under an explicit shared schema.</summary>
    private static void RequireValues(SchemaRows rows, TableSchema schema)
    {
        for (int i = 0; i < schema.Fields.Length; i++)
        {
            if (double.IsNaN(rows[i]) && rows.IsMissing(i))
            {
                rows.Misfits.Add(MisfitKind.NoValue, schema.Fields[i], line: rows.Line);
            }
        }
    }
}
