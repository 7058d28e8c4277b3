using System.Collections.Immutable;

namespace DemoFl.Tables;

/// <summary>
/// A schema extended by another owner's file with new categories, wider bounds and new columns, and nothing else. Immutable.
/// </summary>
/// <param name="Schema">The schema, extended.</param>
/// <param name="Changes">One line per change; empty if the file adds nothing.</param>
public sealed record SchemaExtension(TableSchema Schema, ImmutableArray<string> Changes)
{
    /// <summary>Sentences for the owner about skipped rows and assumptions.</summary>
    public ImmutableArray<string> Notes { get; init; } = [];

    /// <summary>Extends a schema by a file.</summary>
    /// <param name="path">The file.</param>
    /// <param name="schema">The current schema.</param>
    /// <param name="mapping">The owner's mapping, to which the proposals of <see cref="TableCheck"/> are added.</param>
    /// <param name="options">Parsing options.</param>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="InvalidDataException">The file is not a table with a header, or the mapping does not match the schema.</exception>
    public static SchemaExtension Of(string path, TableSchema schema, TableMapping? mapping = null, TableOptions? options = null)
    {
        var survey = TableCheck.Survey(path, schema, mapping, options).Survey;
        var misfits = survey.Misfits.All.ToLookup(m => m.Field.Name);
        var changes = ImmutableArray.CreateBuilder<string>();
        var fields = schema.Fields.ToBuilder();
        foreach (var (index, field) in schema.Fields.Index().Where(f => misfits.Contains(f.Item.Name)))
        {
            fields[index] = field.HasLevels
                ? WithCategories(field, misfits[field.Name], changes)
                : WithNumbers(field, [.. misfits[field.Name]], survey, index, changes);
        }

        foreach (var (index, field) in schema.ForModels().Fields.Index())
        {
            if (field.FixedScale is { } given && FeatureDraft.Widened(fields[index], given, survey.NumbersOf(index)) is { } wider)
            {
                fields[index] = wider;
                changes.Add($"'{field.Name}' spreads more widely than its \"scale\" said");
            }
        }

        foreach (var ((index, marker), count) in survey.Markers)
        {
            fields[index] = WithCategories(fields[index], [new Misfit(MisfitKind.NoLevel, fields[index], marker, 0, count)], changes);
        }

        if (!survey.Unused.IsEmpty)
        {
            string[] lacking = [.. survey.Misfits.All.Where(m => m.Kind == MisfitKind.NoColumn).Select(m => $"'{m.Field.Name}'")];
            string question =
                lacking.Length == 0
                    ? "Not every owner's file has it: remove it unless all do."
                    : $"Not every owner's file has it: remove it unless all do, or if it is {string.Join(" or ", lacking.Take(3))} by another name.";
            var columns = ColumnTally.Read(path, mapping?.Complete(options) ?? options).Where(c => survey.Unused.Contains(c.Name));
            fields.AddRange(
                TableDescription.Of(columns).Select(f => f with { Question = f.Question is null ? question : $"{question} {f.Question}" })
            );
            changes.AddRange(survey.Unused.Select(c => $"'{c}' is a new column"));
        }

        var outliers =
            from f in schema.Fields.Index()
            where
                misfits[f.Item.Name]
                    .Any(m =>
                        (m.Kind == MisfitKind.TooSmall && fields[f.Index].Minimum == f.Item.Minimum)
                        || (m.Kind == MisfitKind.TooLarge && fields[f.Index].Maximum == f.Item.Maximum)
                    )
            select $"'{f.Item.Name}' has values beyond its bounds that look like errors or another unit, so the bounds stay. "
                + "If the values are right, widen its \"constraints\" in the schema.";
        return new SchemaExtension(Named(schema, fields.ToImmutable()), changes.ToImmutable()) { Notes = [.. survey.Notes, .. outliers] };
    }

    private static TableSchema Named(TableSchema schema, ImmutableArray<SchemaField> fields) =>
        new(
            fields,
            schema.Target is { } target ? fields[target].Name : null,
            schema.Identifier is { } identifier ? fields[identifier].Name : null
        );

    /// <summary>Adds frequent new categories. Numbers in a field of text categories are codes for existing ones and are skipped.</summary>
    private static SchemaField WithCategories(SchemaField field, IEnumerable<Misfit> misfits, ImmutableArray<string>.Builder changes)
    {
        bool hasNumbers = field.Levels.Any(IsNumber);
        string[] categories =
        [
            .. misfits
                .Where(m => m.Kind == MisfitKind.NoLevel && (IsNumber(m.Cell) ? hasNumbers : !field.Levels.All(IsNumber)))
                .GroupBy(m => NameKey.Of(m.Cell))
                .Where(g => g.Sum(m => m.Count) >= FieldDraft.LeastRows)
                .Select(g => Accents.Composed(g.MaxBy(m => m.Count)!.Cell))
                .Order(StringComparer.Ordinal),
        ];
        if (field.Type != FieldType.Category || categories.Length == 0 || field.Levels.Length + categories.Length > SchemaField.MaxLevels)
        {
            return field;
        }

        changes.Add($"'{field.Name}' can also be {string.Join(", ", categories.Select(l => $"'{l}'"))}");

        // New categories answer the question on a field that had only one.
        var markers = categories.Where(c => MissingValue.Is(c) || MissingCodes.IsWord(c)).Select(CategoryDraft.MarkerQuestion);
        string? question = FieldDraft.Asked([field.Levels.Length == 1 ? null : field.Question, .. markers]);
        return field with { Levels = [.. field.Levels, .. categories], Question = question };
    }

    private static SchemaField WithNumbers(
        SchemaField field,
        Misfit[] misfits,
        FileSurvey survey,
        int index,
        ImmutableArray<string>.Builder changes
    )
    {
        var wider = field;
        if (Array.Exists(misfits, m => m.Kind == MisfitKind.Fraction))
        {
            wider = wider with { Type = FieldType.Number };
            changes.Add($"'{field.Name}' can also be a fraction");
        }

        if (
            !Array.Exists(misfits, m => m.Kind is MisfitKind.TooSmall or MisfitKind.TooLarge)
            || UnitQuestion.Of(field, survey.NumbersOf(index)) is not null
        )
        {
            return wider;
        }

        var (minimum, maximum) = Bounds.Of(survey.SpreadOf(index), UnitName.Of(field.Name));
        if (AreGenuine(field, misfits, MisfitKind.TooSmall, survey.SpreadOf(index)))
        {
            wider = wider with { Minimum = minimum, ExcludesMinimum = false };
            changes.Add(
                $"'{field.Name}' can also be less than {MissingCodes.Text(field.Minimum!.Value)}{(minimum is { } least ? $", to {MissingCodes.Text(least)}" : "")}"
            );
        }

        if (AreGenuine(field, misfits, MisfitKind.TooLarge, survey.SpreadOf(index)))
        {
            wider = wider with { Maximum = maximum, ExcludesMaximum = false };
            changes.Add(
                $"'{field.Name}' can also be more than {MissingCodes.Text(field.Maximum!.Value)}{(maximum is { } most ? $", to {MissingCodes.Text(most)}" : "")}"
            );
        }

        return wider;
    }

    /// <summary>Whether out-of-range values are genuine. A few distant outliers are more likely errors.</summary>
    private static bool AreGenuine(SchemaField field, Misfit[] misfits, MisfitKind kind, NumberSpread numbers)
    {
        long rows = misfits.Where(m => m.Kind == kind).Sum(m => m.Count);
        double[] outside = [.. numbers.Values.Where(v => v < field.Minimum || v > field.Maximum)];
        var within = numbers.Without(outside);
        bool IsOutlier(double value) =>
            within.IsFar(value) && (MissingCodes.IsCode(value) || !within.IsInTail(value, field.Maximum ?? double.PositiveInfinity));
        return rows >= FieldDraft.LeastRows
            || (
                rows > 0 && (within.Distinct == 0 || !outside.Where(v => v < field.Minimum == (kind == MisfitKind.TooSmall)).All(IsOutlier))
            );
    }

    private static bool IsNumber(string text) => double.IsFinite(CodeProposals.ValueOf(text));
}
