using System.CommandLine;
using System.Net;
using System.Text.Json.Nodes;
using DemoFl.Cli.Help;
using DemoFl.Jobs;
using YamlDotNet.RepresentationModel;

namespace DemoFl.Cli.Configuration;

/// <summary>An option or argument of a command, as a key of a configuration file. Its name, type and meaning are the symbol's.</summary>
internal sealed class ConfigKey(Symbol symbol)
{
    public Symbol Symbol => symbol;

    public string Name => symbol.Name.TrimStart('-');

    private Type Declared => symbol is Option option ? option.ValueType : ((Argument)symbol).ValueType;

    private Type ItemType => Nullable.GetUnderlyingType(Declared) ?? Declared.GetElementType() ?? Declared;

    private bool IsMap => symbol is MapOption;

    private bool IsNested => symbol is MapOption { IsNested: true };

    public static ConfigKey[] Of(IEnumerable<Symbol> symbols)
    {
        var visible = symbols.Where(s => !s.Hidden);
        return [.. visible.Select(s => new ConfigKey(s))];
    }

    /// <summary>The entry's values, with paths resolved; none if it has the wrong form.</summary>
    public string[] Read(SettingEntry entry, string folder, List<SettingError> errors)
    {
        string?[] texts;
        if (IsMap && entry.Map is { } map)
        {
            texts = [.. IsNested ? PairsIn(map, path: "") : map.Children.Select(PairOf)];
        }
        else if (entry.Texts is { } given && (Declared.IsArray || !entry.IsList))
        {
            texts = [.. given];
        }
        else
        {
            texts = [null];
        }

        if (!texts.All(IsWellFormed))
        {
            errors.Add(new SettingError(entry.Place, $"{Name} needs {Form()}."));
            return [];
        }

        return [.. texts.Select(text => Resolve(text!, folder))];
    }

    /// <summary>The file's values that no flag overrides. A flag replaces the whole key, or one name of a map.</summary>
    public IEnumerable<string> NotOverridden(string[] values, ParseResult flags)
    {
        var tokens = flags.GetResult(symbol)?.Tokens ?? [];
        string[] given = [.. tokens.Select(token => token.Value.Split('=')[0])];
        bool isGiven = symbol is Option option ? flags.GetResult(option) is { Implicit: false } : given.Length > 0;
        return values.Where(value => IsMap ? !given.Contains(value.Split('=')[0]) : !isGiven);
    }

    /// <summary>The default, resolved against a folder, if it is a path.</summary>
    public string[] DefaultPath(string folder) => symbol is FolderOption option ? [Resolve(option.RelativeDefault, folder)] : [];

    /// <summary>One value as a word of a command line.</summary>
    public string Word(string value) => symbol is Option ? $"{symbol.Name}={value}" : value;

    public JsonObject Schema()
    {
        var item = new JsonObject { ["type"] = JsonType() };
        if (symbol is Option choosing && HelpText.ChoicesOf(choosing) is { Length: > 0 } choices)
        {
            item["enum"] = JsonOutput.ArrayOf(choices);
        }

        if (Declared.IsArray)
        {
            item["type"] = JsonOutput.ArrayOf<string>(IsMap ? ["string", "array", "object"] : ["string", "array"]);
            item["items"] = new JsonObject { ["type"] = "string" };
        }

        item.Insert(0, "description", symbol is Option option ? HelpText.Explain(option) : symbol.Description);
        return item;
    }

    private static string? PairOf(KeyValuePair<YamlNode, YamlNode> pair) =>
        pair is { Key: YamlScalarNode name, Value: YamlScalarNode value } ? $"{name.Value}={value.Value}" : null;

    private static IEnumerable<string?> PairsIn(YamlNode node, string path) =>
        node switch
        {
            YamlScalarNode value => [$"{path.TrimStart('.')}={value.Value}"],
            YamlSequenceNode list => list.Children.SelectMany(item => item is YamlScalarNode ? PairsIn(item, path) : [null]),
            YamlMappingNode { Children.Count: > 0 } map => map.Children.SelectMany(pair => PairsIn(pair.Value, $"{path}.{pair.Key}")),
            _ => [null],
        };

    private bool IsWellFormed(string? text) => ItemType == typeof(bool) ? bool.TryParse(text, out _) : !string.IsNullOrEmpty(text);

    private JsonNode JsonType() =>
        ItemType switch
        {
            var type when type == typeof(bool) => "boolean",
            var type when type == typeof(double) => "number",
            { IsPrimitive: true } => "integer",

            // Such as N|all and [ADDRESS:]PORT.
            var type when type == typeof(KeptCheckpoints) || type == typeof(IPEndPoint) => JsonOutput.ArrayOf(["string", "integer"]),
            _ => "string",
        };

    private string Form() =>
        Declared switch
        {
            _ when ItemType == typeof(bool) => "true or false",
            _ when IsNested => "a map of names to their settings, none of which is empty",
            _ when IsMap => "a map of names to single values",
            { IsArray: true } => "a value or a list of values",
            _ => "one value",
        };

    /// <summary>One value, with the paths in it resolved against a folder.</summary>
    public string Resolve(string value, string folder)
    {
        if (ItemType.IsAssignableTo(typeof(FileSystemInfo)))
        {
            return ValuePaths.File(value, folder);
        }

        return symbol is IPathOption paths ? paths.Resolve(value, folder) : value;
    }
}
