using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Cli.Configuration;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl data example</c>: writes the tutorials' tables.</summary>
internal static class DataExample
{
    public static Command Create()
    {
        var name = new Argument<string>("NAME") { Description = "The example: hospitals or trial." }.AcceptOnlyFromAmong(
            "hospitals",
            "trial"
        );
        var target = new PathOption<string?>("--out")
        {
            Description = "Output folder; must be new or empty. Default: NAME.",
            HelpName = "DIR",
        };
        var json = Facts.JsonOption();
        var command = new Command(
            "example",
            """
            Write synthetic example tables. Nothing is downloaded, and the files are the same on every machine.

            The example hospitals has four patient tables that differ in separators, units and spelling, and five new patients to predict.
            The example trial has the survival times of a randomised trial at three sites.

            Example:
              demofl data example hospitals --out hospitals
            """
        )
        {
            name,
            target,
            json,
        };
        command.SetRefusingAction((parsed, _) => Write(parsed, json, parsed.GetRequiredValue(name), parsed.GetValue(target)));
        return command;
    }

    private static void Write(ParseResult parsed, Option<bool> json, string name, string? given)
    {
        string folder = given ?? CommandContext.Current.PathOf(name);
        var (tables, target) = name == "trial" ? (TrialTables.Generate(), "died") : (HospitalTables.Generate(), "outcome");
        NewFolder.Fill(folder, path =>
        {
            foreach (var table in tables)
            {
                File.WriteAllText(Path.Combine(path, table.Name), table.Text);
            }
        });
        var files = new JsonArray([.. tables.Select(table => new JsonObject { ["name"] = table.Name, ["rows"] = table.Rows })]);
        Facts.Write(parsed, json, new JsonObject { ["path"] = folder, ["files"] = files }, output =>
        {
            foreach (var table in tables)
            {
                output.WriteLine($"{Path.Combine(folder, table.Name)}: {table.Rows} synthetic patients");
            }

            output.WriteLine($"Next: demofl data describe {Path.Combine(folder, tables[0].Name)} --target {target} --out schema.json");
        });
    }
}
