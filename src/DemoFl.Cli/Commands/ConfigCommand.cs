using System.CommandLine;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Cli.Configuration;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl config</c>: the JSON schemas of configuration files.</summary>
internal static class ConfigCommand
{
    public static readonly IReadOnlyDictionary<string, Func<JsonObject>> Schemas = new Dictionary<string, Func<JsonObject>>
    {
        ["server"] = () => SchemaOf(ServerCommand.Create()),
        ["node"] = () => SchemaOf(NodeCommand.Create()),
        ["institution"] = () => SchemaOf(InstitutionCommand.Create()),
        ["profile"] = () => ConfigFile.Schema("profile", Profiles.Keys()),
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

    private static JsonObject SchemaOf(Command command) => ConfigFile.Schema(command.Name, ConfigOption.KeysOf(command));
}
