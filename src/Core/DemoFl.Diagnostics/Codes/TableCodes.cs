using static DemoFl.Diagnostics.DiagnosticAudience;

namespace DemoFl.Diagnostics;

/// <summary>The codes about schemas, and about reading an owner's table.</summary>
internal static class TableCodes
{
    public static readonly DiagnosticCode SchemaQuestionOpen = new(
        "schema-question-open",
        Analyst,
        "A column that the job uses still has a `question` in the schema, so its values may be misread. If it asks about a "
            + "missing-value code such as -999, or about a unit, a site that has such values refuses the job.",
        "Answer the question in the schema, and remove it."
    );

    public static readonly DiagnosticCode BoundsDrafted = new(
        "bounds-drafted",
        Analyst,
        "A job with an epsilon uses bounds and scales that were drafted from an owner's rows. The epsilon does not cover them, "
            + "so a new job at real sites is refused.",
        "Replace them with narrow bounds from public knowledge, and remove each `drafted` from the schema."
    );

    public static readonly DiagnosticCode TextColumnUnused = new(
        "text-column-unused",
        Analyst,
        "A model cannot use a column that the schema has as text without `categories`.",
        "Give the column categories or another type, or set `\"exclude\": true`."
    );

    public static readonly DiagnosticCode SchemaPropertyIgnored = new(
        "schema-property-ignored",
        Owner,
        "A column of the schema has properties that DemoFl does not apply.",
        "Correct their spelling, or remove them."
    );

    public static readonly DiagnosticCode RowIndexSkipped = new(
        "row-index-skipped",
        Owner,
        "The first column has no name, and is skipped as a row index.",
        "Name the column if it holds data."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode SecondHeaderRow = new(
        "second-header-row",
        Owner,
        "The first row of data has words above columns of numbers, like a second row of the header. It is skipped.",
        "Remove the row, or join the two. If it is data, set `keepFirstRow` in the mapping."
    );

    public static readonly DiagnosticCode UnitsRowSkipped = new(
        "units-row-skipped",
        Owner,
        "The row beneath the header looks like units, and is skipped.",
        "Remove the row. If it holds data, put `\"keepFirstRow\": true` into the mapping."
    );

    public static readonly DiagnosticCode TotalsSkipped = new(
        "totals-skipped",
        Owner,
        "Some rows match the totals of the rows above them, and are skipped.",
        "Remove the rows. If they hold data, put `\"keepTotals\": true` into the mapping."
    );

    public static readonly DiagnosticCode TotalsReadAsData = new(
        "totals-read-as-data",
        Owner,
        "A row looks like a total, but is read as data. Either its numbers do not match the rows above, or the job has an epsilon, under "
            + "which no row may depend on others.",
        "Remove totals and other summaries from the table."
    );

    public static readonly DiagnosticCode DecimalMarkAssumed = new(
        "decimal-mark-assumed",
        Owner,
        "`data describe` or `data check` cannot tell whether a number such as 1.250 has a decimal point. Unless the schema's bounds "
            + "decide, jobs and predictions refuse the table. Between commas they read 1.25 if nothing suggests thousands.",
        "If the point separates thousands, append `,decimal=comma` to the table's path, and otherwise `,decimal=point`."
    );

    public static readonly DiagnosticCode MissingCodeSuspected = new(
        "missing-code-suspected",
        Owner,
        "A number or a date that often stands for a missing value, such as -1, is read as a value. A job without an epsilon refuses "
            + "an evident one, such as -999 among positive numbers.",
        "List it under `missing` in the column's mapping. If it is a real value, set `\"asWritten\": true` there."
    );

    public static readonly DiagnosticCode TwoDigitYear = new(
        "two-digit-year",
        Owner,
        "A date is read as lying in the future, because two-digit years run from 1969 to 2068. A job without an epsilon refuses "
            + "one that is more than ten years ahead.",
        "Export years with four digits. If the date is right, put `\"asWritten\": true` into the column's mapping."
    );

    public static readonly DiagnosticCode TimesInUtc = new(
        "times-in-utc",
        Owner,
        "A column's times are in UTC, so their hours and days may not be the local ones. A job that depends on those is refused, unless "
            + "it has an epsilon, under which no cell decides a refusal.",
        "Convert the times to local time. If they are right, put `\"asWritten\": true` into the column's mapping."
    );

    public static readonly DiagnosticCode TimeZoneDropped = new(
        "time-zone-dropped",
        Owner,
        "A column's times have a zone other than UTC. It is dropped, so hours and days count as written.",
        "Convert the times if they are not your local time."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode PercentAsFraction = new(
        "percent-as-fraction",
        Owner,
        "A column's unit is %, but no value exceeds 1. A job without an epsilon is refused if the schema expects larger values.",
        "If 0.12 means 12 %, put `\"factor\": 100` into the column's mapping. Otherwise set `\"asWritten\": true` there."
    );

    public static readonly DiagnosticCode CensoringRuleLocal = new(
        "censoring-rule-local",
        Owner,
        "The mapping has its own rule for values such as `<0.5`, which other sites may read as the limit.",
        "Put `censored` into the schema, so that all sites read such values alike."
    );

    public static readonly DiagnosticCode RareCategoriesRecoded = new(
        "rare-categories-recoded",
        Owner,
        "Categories that the schema does not list are read as its `rareAs` category.",
        "Add a category to the schema if it should stand alone."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode CellsClamped = new(
        "cells-clamped",
        Owner,
        "Under differential privacy, cells that violate the schema are clamped or read as missing instead of being refused.",
        "List them with `demofl data check`, and correct the table or its mapping."
    );

    public static readonly DiagnosticCode IdentifierRepeats = new(
        "identifier-repeats",
        Owner,
        "The schema's identifier has the same value in several rows.",
        "Remove duplicates that are errors. If the column identifies a person, name it with `--person`."
    );

    public static readonly DiagnosticCode PersonColumnAssumed = new(
        "person-column-assumed",
        Owner,
        "A repeated column has the name or structure of a person's identifier, so minimum counts and held-out rows go by it.",
        "Run `demofl data check` with `--person COLUMN`, or with `--person none` if each row is a different person."
    );

    public static readonly DiagnosticCode PersonColumnSuspected = new(
        "person-column-suspected",
        Owner,
        "A column has repeated values that look like identifiers, but no other column shows whether they identify persons.",
        "Repeat the command with `--person COLUMN` or `--person none`. If they identify persons, share no earlier draft of the schema."
    );

    public static readonly DiagnosticCode EpsilonPerRow = new(
        "epsilon-per-row",
        Owner,
        "Persons have several rows, and an epsilon protects a row. For a person with k rows it is k times as large.",
        "Offer one row for each person, or lower `max-epsilon`."
    );

    public static readonly DiagnosticCode MappingNeeded = new(
        "mapping-needed",
        Owner,
        "The table needs a mapping to fit the extended schema.",
        "Write one with `demofl data check --out`."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode TableDoesNotFit = new(
        "table-does-not-fit",
        Owner,
        "A column of the table violates the schema even after its extension.",
        "Correct the table, the mapping or the schema, and run `demofl data check`."
    );

    public static readonly DiagnosticCode ReadingSinglesOut = new(
        "reading-singles-out",
        Owner,
        "An accepted schema could single out rows: it uses an identifier, puts several values into one category, or reads ordinary values "
            + "as missing.",
        "Review the column in the schema before your node answers. `--no-accept` checks a schema without accepting it."
    );

    public static readonly DiagnosticCode AcceptanceNotRecorded = new(
        "acceptance-not-recorded",
        Owner,
        "The table's folder is read-only, so your acceptance of the schema was not recorded.",
        "Pass your node's `--state` or `--keys`, or `--no-accept`."
    );

    public static readonly DiagnosticCode SchemaNotReviewed = new(
        "schema-not-reviewed",
        Owner,
        "A schema that the owner has not checked now fixes some columns' bounds and categories. The analyst learns whether the values fit "
            + "them.",
        "Review schemas with `demofl data check`."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode ArrowSchemaUnreadable = new(
        "arrow-schema-unreadable",
        Owner,
        "A Parquet file's `ARROW:schema` metadata cannot be parsed. Durations and periods are read as integers, and timestamps may be in "
            + "UTC.",
        "If you use such columns, export the file again with only the columns that you need."
    );

    public static readonly DiagnosticCode DatabaseSuperuser = new(
        "database-superuser",
        Owner,
        "The query runs as a PostgreSQL superuser, whose functions can change the server even in a read-only transaction.",
        "Set `Username` to a role that may only SELECT."
    );
}
