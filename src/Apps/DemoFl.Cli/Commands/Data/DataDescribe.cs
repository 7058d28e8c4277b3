using System.CommandLine;
using System.Text;
using System.Text.Json.Nodes;
using DemoFl.Cli.Configuration;
using DemoFl.Tables;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl data describe</c>: infers a draft schema from a table, for the owners to extend in turn.</summary>
internal sealed class DataDescribe
{
    private const string ResetAdvice =
        "The category '(other)' may now be empty. To remove it if so, let every owner extend the schema again, the first with "
        + "--reset-other.";

    private readonly Argument<string> _file = OwnTable.Argument();
    private readonly Option<string?> _target = new("--target")
    {
        Description = "Target column to predict. Default: the last column.",
        HelpName = "NAME",
    };
    private readonly Option<string?> _with = new PathOption<string?>("--with")
    {
        Description = "Existing schema to extend with this table's extra columns, categories and ranges.",
        HelpName = "SCHEMA",
    };
    private readonly Option<string?> _mapping = new PathOption<string?>("--mapping")
    {
        Description = "With --with: mapping from this table to that schema, as written by `data check --out`.",
        HelpName = "MAPPING",
    };
    private readonly Option<bool> _resetOther = new("--reset-other")
    {
        Description =
            "With --with: first remove each category \"(other)\", whose values later tables may have added. It returns if this "
            + "table needs it; then let every other owner extend the schema again.",
    };
    private readonly Option<string?> _out = new PathOption<string?>("--out")
    {
        Description = "Schema file to write. Default: standard output.",
        HelpName = "SCHEMA",
    };
    private readonly Option<bool> _json = Facts.JsonOption();
    private readonly SchemaAcceptance _acceptance = new();

    public static Command Create() => new DataDescribe().Build();

    private Command Build()
    {
        var command = new Command(
            "describe",
            """
            Infer a draft schema from a table, for all data owners to agree on.

            Because the schema is shared, bounds are rounded and categories of fewer than 10 persons count as "(other)". Values
            count as written. An ambiguous column gets a "question": jobs warn or refuse until you answer it in the file and remove it.
            Each further owner can use --with to add categories, wider bounds and columns from their own table.

            Examples:
              demofl data describe patients.csv --target outcome --out schema.json
              demofl data describe patients.xlsx,sheet=May --with schema.json --out schema.json
            """
        )
        {
            _file,
            _target,
            _with,
            _mapping,
            _resetOther,
            _out,
            _json,
        };
        _acceptance.AddTo(command);
        command.SetRefusingAction((parsed, _) => Describe(parsed));
        return command;
    }

    private void Describe(ParseResult parsed)
    {
        var table = _acceptance.WithPerson(parsed, OwnTable.Of(parsed.GetRequiredValue(_file)));
        string? with = parsed.GetValue(_with),
            mapping = parsed.GetValue(_mapping) ?? table.Mapping,
            target = parsed.GetValue(_target),
            path = parsed.GetValue(_out);
        if (with is null && mapping is not null)
        {
            throw new CliException("--mapping requires the schema that it maps to. Pass the schema with --with.");
        }

        if (with is not null && target is not null)
        {
            throw new CliException("--target applies only to a new schema and cannot be combined with --with. Remove one of them.");
        }

        var agreed = with is null ? null : TableSchema.Read(with);
        if (parsed.GetValue(_resetOther))
        {
            agreed = WithoutOther(agreed ?? throw new CliException("--reset-other applies to an existing schema. Pass it with --with."));
        }

        var extension = agreed is null
            ? null
            : SchemaExtension.Of(table.Path, agreed, mapping is null ? null : TableMapping.Read(mapping), table.Options);
        var (schema, notes) = extension is null
            ? TableDescription.WithDiagnostics(table.Path, target, table.Options)
            : (extension.Schema, extension.Diagnostics);
        if (path is not null)
        {
            WholeFile.Write(path, file => file.Write(Encoding.UTF8.GetBytes(schema.ToFileJson())));
        }

        _acceptance.Record(parsed, table, schema, mapping is null ? null : TableMapping.Read(mapping), warns: extension is not null);
        if (parsed.GetValue(_json))
        {
            TableRemarks.Record(notes);
            Facts.Write(parsed, _json, DiagnosticJson.AddTo(FactsOf(schema, notes, extension?.Changes ?? []), notes), _ => { });
            return;
        }

        if (path is null)
        {
            parsed.InvocationConfiguration.Output.Write(schema.ToFileJson());

            // The sink decides their form on stderr. The remarks below then skip them as repeats.
            DiagnosticSink.Report(notes.AsEnumerable());
        }

        // When the schema goes to stdout, messages go to stderr so that it can be piped.
        var people = path is null ? parsed.InvocationConfiguration.Error : parsed.InvocationConfiguration.Output;
        people.WriteLine(Summary(schema, path));
        TableRemarks.Write(people, schema.NotLearned(), notes);
        if (extension is not null)
        {
            people.WriteLine(extension.Changes.IsEmpty ? "This table has nothing that the schema lacks." : "Added to the schema:");
            foreach (string change in extension.Changes)
            {
                people.WriteLine($"  {TextTable.Printable(change)}");
            }

            if (agreed!.Fields.Zip(schema.Fields).Any(pair => MayEmptyOther(pair.First, pair.Second)))
            {
                people.WriteLine(ResetAdvice);
            }
        }

        var newFields = schema.Fields.Where(field => agreed?.Fields.Contains(field) != true);
        WriteQuestions(people, [.. newFields.Where(field => field.Question is not null)]);
    }

    private static bool MayEmptyOther(SchemaField before, SchemaField after) =>
        before.RareAs == DoubtfulValues.Other && after.Levels.Length > before.Levels.Length;

    private static TableSchema WithoutOther(TableSchema schema) =>
        schema.WithFields(schema.Fields.Select(DoubtfulValues.WithoutRareCategories));

    private static JsonObject FactsOf(TableSchema schema, IEnumerable<Diagnostic> notes, IEnumerable<string> added) =>
        new()
        {
            ["schema"] = JsonNode.Parse(schema.ToFileJson()),
            ["notLearned"] = new JsonArray([
                .. schema.NotLearned().Select(c => new JsonObject { ["column"] = c.Column, ["reason"] = c.Reason }),
            ]),
            ["notes"] = new JsonArray([.. notes.Select(note => (JsonNode)note.Text)]),
            ["added"] = new JsonArray([.. added.Select(change => (JsonNode)change)]),
        };

    private static string Summary(TableSchema schema, string? path) =>
        TextTable.Printable(
            $"{path ?? "The schema"} has {schema.Fields.Length} columns{(schema.Target is { } target ? $", of which '{schema.Fields[target].Name}' is the target" : "; choose the target with --target")}."
        );

    private static void WriteQuestions(TextWriter people, SchemaField[] open)
    {
        if (open.Length == 0)
        {
            return;
        }

        people.WriteLine();
        people.WriteLine("Settle these in the schema, and remove each \"question\" there:");
        int width = open.Max(f => TextTable.Printable(f.Name).Length);
        foreach (var field in open)
        {
            people.WriteLine($"  {TextTable.Printable(field.Name).PadRight(width)}  {TextTable.Printable(field.Question!)}");
        }
    }
}
