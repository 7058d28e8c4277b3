using System.CommandLine;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Cli.Configuration;
using DemoFl.Hosting.Kits;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl config</c>: the JSON schemas of configuration files.</summary>
internal static class ConfigCommand
{
    private static readonly Dictionary<string, Func<JsonObject>> Schemas = new()
    {
        ["server"] = () => SchemaOf(ConfigOption.KeysOf(ServerCommand.Create())),
        ["node"] = () => SchemaOf(ConfigOption.KeysOf(NodeCommand.Create())),
        ["institution"] = () => SchemaOf(ConfigOption.KeysOf(InstitutionCommand.Create())),
        ["profile"] = () => SchemaOf(Profiles.Keys()),
        ["federation"] = FederationFile.Schema,
    };

    private static readonly JsonSerializerOptions Readable = new()
    {
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public static Command Create()
    {
        var kind = new Argument<string>("KIND") { Description = $"The kind of file: {string.Join(", ", Schemas.Keys)}." };
        kind.AcceptOnlyFromAmong([.. Schemas.Keys]);
        var json = Facts.JsonOption();
        var schema = new Command("schema", "Print the JSON schema of a kind of file, for editors.") { kind, json };
        schema.SetAction(parsed =>
        {
            var facts = Schemas[parsed.GetRequiredValue(kind)]();
            facts.Insert(0, "$schema", "https://json-schema.org/draft/2020-12/schema");
            facts.Insert(1, "title", $"DemoFl {parsed.GetValue(kind)}");
            facts.Insert(2, "type", "object");
            facts["additionalProperties"] = false;
            Facts.Write(parsed, json, facts, output => output.WriteLine(facts.ToJsonString(Readable)));
        });
        return new Command(
            "config",
            """
            Describe the configuration files. To check one, use `demofl doctor --config FILE`.

            Example:
              demofl config schema node
            """
        )
        {
            schema,
        };
    }

    /// <summary>No key is required, because flags may supply the rest.</summary>
    private static JsonObject SchemaOf(ConfigKey[] keys)
    {
        var properties = new JsonObject();
        foreach (var key in keys)
        {
            properties.Add(key.Name, key.Schema());
        }

        return new JsonObject { ["properties"] = properties };
    }
}
