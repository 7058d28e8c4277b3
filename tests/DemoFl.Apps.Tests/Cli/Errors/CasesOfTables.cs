namespace DemoFl.Cli.Tests.Errors;

/// <summary>Error table rows for schemas and mappings, with the command lines that trigger them; f is a temporary folder.</summary>
internal static class CasesOfTables
{
    private const string Schema =
        """{"fields": [{"name": "ward", "type": "string", "categories": ["North"]}, {"name": "sick", "type": "boolean"}], "target": "sick"}""";

    public static readonly Dictionary<string, Func<TemporaryFolder, string[]>> All = new(StringComparer.Ordinal)
    {
        ["{file}: there is no column '{name}' to use as the target; there are {names}."] = f =>
            ["data", "describe", Table(f), "--target", "ill"],
        ["{file}:{line}: the columns have no names; write a line with names above them."] = f =>
            ["data", "describe", f.Write("table.csv", "1,2.5,0\n3,4,1\n")],
        ["--mapping requires the schema that it maps to. Pass the schema with --with."] = f =>
            ["data", "describe", Table(f), "--mapping", f["m.json"]],
        ["--reset-other applies to an existing schema. Pass it with --with."] = f => ["data", "describe", Table(f), "--reset-other"],
        ["--target applies only to a new schema and cannot be combined with --with. Remove one of them."] = f =>
            ["data", "describe", Table(f), "--target", "sick", "--with", f.Write("s.json", Schema)],
        ["{file}: there is no such schema; `demofl data describe` writes one. Check the path."] = f =>
            ["data", "check", Table(f), "--schema", f["none.json"]],
        ["{file}: it has more than {n} KiB; leave out columns that nobody needs"] = f => Check(f, new string(' ', 1 << 21)),
        ["""{file}: it has no 'fields'; a schema is {"fields": [{"name": "age", "type": "number"}], "target": "outcome"}"""] = f =>
            Check(f, "{}"),
        ["{file}: it is not valid schema JSON, in line {place}"] = f => Check(f, "{\n\"fields\": 3}"),
        ["{file}:{line}: the header has two rows; join them into one, with a name of its own for each column."] = f =>
            ["data", "describe", f.Write("t.csv", "Body,,Blood\nage,weight,urea\n61,70,9\n"), "--out", f["s.json"]],
        ["{file}: a field has no name"] = f => Check(f, """{"fields": [{"type": "number"}]}"""),
        [
            "{file}: '{name}' has the type '{text}'; known are number, integer, boolean, date, datetime, time, duration and string, "
                + "which is a category where it has 'categories'"
        ] = f => Check(f, """{"fields": [{"name": "a", "type": "geopoint"}]}"""),
        ["{file}: '{name}' has the fill '{text}'; known are {names}"] = f =>
            Check(f, """{"fields": [{"name": "a", "type": "number", "fill": "zero"}]}"""),
        ["{file}: '{name}' has the part '{text}'; known are weekday, month, hour and day"] = f =>
            Check(f, """{"fields": [{"name": "a", "type": "date", "parts": ["century"]}]}"""),
        ["{file}: '{name}' has a minimum or maximum that is not a number"] = f =>
            Check(f, """{"fields": [{"name": "a", "type": "number", "constraints": {"minimum": "low"}}]}"""),
        ["{file}: the primaryKey must be one field"] = f =>
            Check(f, """{"fields": [{"name": "a", "type": "number"}], "primaryKey": ["a", "b"]}"""),
        ["{file}: The schema is invalid: {errors}."] = f => Check(f, """{"fields": [{"name": "a", "type": "number"}], "target": "b"}"""),
        [
            "{file}: there is no column '{name}' to identify persons; run `demofl data check` with --"
                + "person and one of the table's columns, or with --person none."
        ] = f => [.. Check(f, Schema), "--person", "mrn"],
        ["The table's folder is read-only, so --person was not recorded. Pass your node's --state or --keys."] = f =>
        {
            // Not even root can replace a folder by a file.
            Directory.CreateDirectory($"{Table(f)}.book.person");
            return [.. Check(f, Schema), "--person", "none", "--state", f["absent"]];
        },
        ["There is no mapping {file}; `demofl data check --out` writes one. Check the path."] = f =>
            [.. Check(f, Schema), "--mapping", f["none.json"]],
        ["{file} is not a valid mapping ({reason}); `demofl data check --out` writes one."] = f => Mapped(f, "{}"),
        ["The mapping of {file} has '{name}', which is no field of the schema; correct it, or have `demofl data check` write a new one."] =
            f => Mapped(f, """{"fields": {"age": {"factor": 2}}}"""),
        ["{file}:{line}: the mapping takes '{name}' from the column '{name}', and there is none."] = f =>
            Mapped(f, """{"fields": {"ward": {"column": "station"}}}"""),
        ["The mapping maps '{text}' of '{name}' to '{level}', but its categories are {names}."] = f =>
            Mapped(f, """{"fields": {"ward": {"codes": {"N": "Norht"}}}}"""),
    };

    private static string Table(TemporaryFolder f) => f.Write("table.csv", "ward,sick\nNorth,yes\nNorth,no\n");

    private static string[] Check(TemporaryFolder f, string schema) => ["data", "check", Table(f), "--schema", f.Write("s.json", schema)];

    private static string[] Mapped(TemporaryFolder f, string mapping) => [.. Check(f, Schema), "--mapping", f.Write("m.json", mapping)];
}
