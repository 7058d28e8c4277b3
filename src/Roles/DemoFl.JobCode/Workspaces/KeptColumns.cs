using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Rounds.Functions;
using DemoFl.Tables;

namespace DemoFl.JobCode;

/// <summary>The kept columns that one job has announced. Thread-safe.</summary>
internal sealed class KeptColumns(Workspace workspace, Func<SchemaField[]> announced) : IKeptColumns
{
    /// <summary>Returns if each was kept here from the table as it is now.</summary>
    /// <exception cref="NoAnswerException">One was not, or the owner no longer allows them.</exception>
    public void RequireAll()
    {
        if (ObjectionTo(announced()) is { } objection)
        {
            throw new NoAnswerException(objection);
        }
    }

    /// <summary>Returns if each is announced with the type that it was kept with. Call <see cref="RequireAll"/> first.</summary>
    /// <exception cref="NoAnswerException">One is not.</exception>
    public void RequireTypes()
    {
        foreach (var version in announced().GroupBy(field => field.KeptBy!))
        {
            var columns = workspace.Folder.ReadColumns(version.Key).Columns.ToDictionary(column => column.Name);
            if (version.Select(field => ObjectionToType(field, columns[field.Name])).OfType<string>().FirstOrDefault() is { } objection)
            {
                throw new NoAnswerException(objection);
            }
        }
    }

    public double[] Read(SchemaField field)
    {
        Require(field);
        var column = workspace.Folder.ReadColumns(field.KeptBy!).Columns.First(stored => stored.Name == field.Name);
        if (ObjectionToType(field, column) is { } objection)
        {
            throw new InvalidDataException($"{objection}.");
        }

        if (column.Kind != ColumnKind.Category)
        {
            return column.Numbers;
        }

        // The analyst may reorder the categories, to choose a model's reference.
        int[] codes = Array.ConvertAll(column.Levels, level => field.Levels.IndexOf(level));
        return Array.ConvertAll(column.Numbers, code => double.IsNaN(code) ? code : codes[(int)code]);
    }

    public void Require(SchemaField field)
    {
        if (!Array.Exists(announced(), other => (other.Name, other.KeptBy) == (field.Name, field.KeptBy)))
        {
            throw NoKeptColumns.Refusal(field);
        }

        if (ObjectionTo([field]) is { } objection)
        {
            throw new InvalidDataException($"{Prose.Capitalised(objection)}.");
        }
    }

    /// <summary>It looks at no value, so that a schema cannot ask whether they are all 0 or 1.</summary>
    private static string? ObjectionToType(SchemaField field, ValueColumn column)
    {
        var kept = KeptFields.FieldOf(column);
        bool hasSameLevels = kept.Type != FieldType.Category || kept.Levels.ToHashSet().SetEquals(field.Levels);
        return kept.Type == field.Type && hasSameLevels
            ? null
            : $"'{field.Name}' was kept with another type or other categories; use the call's schema";
    }

    private string? ObjectionTo(SchemaField[] fields)
    {
        var scope = workspace.Project.RequireScope();
        if (scope.KeptColumns == 0 || !scope.Work.Contains(ProjectWork.Functions))
        {
            return "the project has no kept columns at this site; do without them";
        }

        var calls = workspace.Current()?.Kept ?? [];
        foreach (var field in fields)
        {
            var call = Array.Find(calls, kept => kept.Version == field.KeptBy && kept.Names.Contains(field.Name));
            if (call is null || call.Data != workspace.Digest())
            {
                string cause = call is null
                    ? "the workspace was emptied, or has not kept that version of"
                    : "its table has changed since it kept";
                return $"{cause} the column '{TextTable.Printable(field.Name)}'; call its function in a new job, and use its schema";
            }
        }

        return null;
    }
}
