using System.CommandLine;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using DemoFl.Cli.Configuration;
using DemoFl.Tables;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl data check</c>: validates a table against the agreed schema and proposes a mapping.</summary>
internal sealed class DataCheck
{
    private readonly Argument<string> _file = OwnTable.Argument();
    private readonly Option<string> _schema = new PathOption<string>("--schema")
    {
        Description = "Schema file shared by all data owners.",
        Required = true,
        HelpName = "SCHEMA",
    };
    private readonly Option<string?> _mapping = new PathOption<string?>("--mapping")
    {
        Description = "Existing mapping from this table to the schema. Its entries are kept.",
        HelpName = "MAPPING",
    };
    private readonly Option<string?> _out = new PathOption<string?>("--out")
    {
        Description = "Write the mapping, including all proposals, to this file.",
        HelpName = "MAPPING",
    };
    private readonly Option<bool> _json = Facts.JsonOption();
    private readonly SchemaAcceptance _acceptance = new();
    private readonly Option<bool> _rareAsMissing = new("--rare-as-missing")
    {
        Description = "Map categories that the schema lacks and that have fewer than 10 rows to missing.",
    };

    public static Command Create() => new DataCheck().Build();

    private Command Build()
    {
        var command = new Command(
            "check",
            """
            Validate a table against the shared schema and propose a mapping for the differences.

            Different column names, units, codes and spellings are detected where the data allows. Each proposal is printed with
            its reason and added to the mapping for you to review. No data leaves this machine. By checking a schema you accept
            how it reads your columns, so that your node answers with it at level strict.

            Examples:
              demofl data check patients.csv --schema schema.json --out mapping.json
              demofl data check patients.csv --schema schema.json --mapping mapping.json

            Exit codes: 0 the table fits with the mapping, 1 something does not.
            """
        )
        {
            _file,
            _schema,
            _mapping,
            _out,
            _rareAsMissing,
            _json,
        };
        _acceptance.AddTo(command);
        command.SetAction(Check);
        return command;
    }

    private int Check(ParseResult parsed)
    {
        var table = _acceptance.WithPerson(parsed, OwnTable.Of(parsed.GetRequiredValue(_file)));
        string? given = parsed.GetValue(_mapping) ?? table.Mapping,
            path = parsed.GetValue(_out);
        var schema = TableSchema.Read(parsed.GetRequiredValue(_schema));
        var mapping = given is null ? null : TableMapping.Read(given);
        var check = parsed.GetValue(_rareAsMissing)
            ? TableCheck.WithRareAsMissing(table.Path, schema, mapping, table.Options)
            : TableCheck.Of(table.Path, schema, mapping, table.Options);
        if (path is not null)
        {
            WholeFile.Write(path, file => file.Write(Encoding.UTF8.GetBytes(check.Mapping.ToJson())));
        }

        _acceptance.Record(parsed, table, schema, check.Mapping, warns: true);
        var stored = path is null ? mapping : check.Mapping;
        string? needed = stored is { IsEmpty: false } ? path ?? given : null;
        _acceptance.Keep(parsed, table, StoredCheck.Of(table.Path, parsed.GetRequiredValue(_schema), check));

        // A table that does not fit without a mapping still needs the one that it had.
        if (needed is not null || (check.Fits && check.Proposals.IsEmpty))
        {
            _acceptance.KeepMapping(parsed, table, schema, needed);
        }

        string? written = path ?? (check.Proposals.IsEmpty ? given : null);
        TableRemarks.Record(parsed.GetValue(_json) ? check.Diagnostics : []);
        var facts = DiagnosticJson.AddTo(FactsOf(check), check.Diagnostics);
        Facts.Write(parsed, _json, facts, output => Write(output, table, schema, check, written));
        return check.Fits ? ExitCode.Success : ExitCode.Failed;
    }

    private static JsonObject FactsOf(TableCheck check)
    {
        var notLearned = check.NotLearned.Select(c => new JsonObject { ["column"] = c.Column, ["reason"] = c.Reason });
        var proposals = check.Proposals.Select(p => new JsonObject
        {
            ["field"] = p.Field,
            ["what"] = p.What,
            ["why"] = p.Why,
        });
        var findings = check.Findings.Select(f => new JsonObject { ["field"] = f.Field, ["text"] = f.Text });
        return new JsonObject
        {
            ["fits"] = check.Fits,
            ["rows"] = check.Rows,
            ["withoutTarget"] = check.WithoutTarget,
            ["unused"] = JsonOutput.ArrayOf(check.Unused),
            ["notLearned"] = new JsonArray([.. notLearned]),
            ["notes"] = JsonOutput.ArrayOf(check.Notes),
            ["proposals"] = new JsonArray([.. proposals]),
            ["findings"] = new JsonArray([.. findings]),
            ["mapping"] = JsonNode.Parse(check.Mapping.ToJson()),
        };
    }

    private static void Write(TextWriter output, OwnTable table, TableSchema schema, TableCheck check, string? mapping)
    {
        string without =
            check.WithoutTarget == 0 || schema.Target is not { } target
                ? ""
                : string.Create(
                    CultureInfo.InvariantCulture,
                    $"; {check.WithoutTarget:N0} without '{schema.Fields[target].Name}', which are not used for training"
                );
        output.WriteLine(TextTable.Printable(string.Create(CultureInfo.InvariantCulture, $"{table.Path}: {check.Rows:N0} rows{without}.")));
        TableRemarks.Write(output, check.NotLearned, check.Diagnostics);
        if (!check.Proposals.IsEmpty)
        {
            output.WriteLine();
            var proposals = new TextTable("column", "proposed", "reason");
            foreach (var proposal in check.Proposals)
            {
                proposals.Add(proposal.Field, proposal.What, proposal.Why);
            }

            proposals.Write(output);
        }

        if (!check.Fits)
        {
            output.WriteLine();
            output.WriteLine("This does not fit:");
            foreach (var finding in check.Findings)
            {
                output.WriteLine($"  {TextTable.Printable(finding.Text)}");
            }
        }

        output.WriteLine();
        if (mapping is not null && !check.Proposals.IsEmpty)
        {
            output.WriteLine("The proposals are guesses. Review them before you use the mapping.");
        }

        output.WriteLine(TextTable.Printable(Next(table, check, mapping)));
    }

    private static string Next(OwnTable table, TableCheck check, string? mapping)
    {
        if (!check.Fits)
        {
            return mapping is null
                ? "It does not fit yet. `--out MAPPING` writes what is proposed, for you to complete."
                : $"It does not fit yet. {mapping} has what is proposed: complete it where the above says so, "
                    + $"and check again with --mapping {mapping}.";
        }

        if (mapping is null && check.Mapping.Fields.Count > 0)
        {
            return "It fits with what is proposed. Write that by --out mapping.json, and look at it.";
        }

        return $"It fits{(mapping is null ? "" : $" with {mapping}")}. Next: start your node with {table.DataOption(mapping)}";
    }
}
