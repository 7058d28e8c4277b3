using System.Globalization;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace DemoFl.Cli.Tests.Deployment;

/// <summary>The objects that an overlay comes to, as the cluster would get them.</summary>
internal sealed class Overlay
{
    private Overlay(string text, JsonObject[] objects) => (Text, Objects) = (text, objects);

    public string Text { get; }

    public IReadOnlyList<JsonObject> Objects { get; }

    /// <summary>Everything that makes pods, with the template that it makes them from.</summary>
    public IEnumerable<(string Name, JsonNode Template)> Pods =>
        from o in Objects
        let template = o["spec"]?["template"] ?? o["spec"]?["jobTemplate"]?["spec"]?["template"]
        where template is not null
        select (NameOf(o), template);

    public static async Task<Overlay> RenderAsync(string name)
    {
        var (exitCode, text, error) = await Programs.RunAsync([.. Programs.Kustomize!, Path.Combine(Repository.Root, "deploy", "kubernetes", "overlays", name)]);
        Assert.True(exitCode == 0, error);
        Assert.Empty(error);
        return new Overlay(text, [.. Parse(text).Select(o => o.AsObject())]);
    }

    /// <summary>The documents of a YAML stream; a key that is there twice is an error.</summary>
    public static JsonNode[] Parse(string text)
    {
        var stream = new YamlStream();
        stream.Load(new StringReader(text));
        return [.. stream.Documents.Select(d => Convert(d.RootNode)!)];
    }

    public IEnumerable<JsonObject> OfKind(string kind) => Objects.Where(o => o.Text("kind") == kind);

    public JsonObject Named(string kind, string name) => Assert.Single(OfKind(kind), o => NameOf(o) == name);

    public static string NameOf(JsonNode o) => o["metadata"]!["name"]!.GetValue<string>();

    private static JsonNode? Convert(YamlNode node) => node switch
    {
        YamlMappingNode map => new JsonObject(map.Children.Select(c => KeyValuePair.Create(((YamlScalarNode)c.Key).Value!, Convert(c.Value)))),
        YamlSequenceNode list => new JsonArray([.. list.Children.Select(Convert)]),
        YamlScalarNode { Style: ScalarStyle.Plain, Value: var value } when int.TryParse(value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int number) => number,
        YamlScalarNode { Style: ScalarStyle.Plain, Value: "true" or "false" } scalar => scalar.Value == "true",
        YamlScalarNode scalar => scalar.Value,
        _ => throw new FormatException($"{node.NodeType} at line {node.Start.Line}"),
    };
}
