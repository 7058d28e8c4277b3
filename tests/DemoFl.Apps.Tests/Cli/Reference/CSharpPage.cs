using System.Reflection;

namespace DemoFl.Cli.Tests.Reference;

/// <summary>Generates the C# API reference from the assemblies and their XML documentation.</summary>
internal static class CSharpPage
{
    private const string Introduction = """
        # C# API

        These are all the public types. They come with the package `DemoFl.Sdk`, which the [guide](../guides/csharp.md) introduces.

        """;

    private static readonly (string Title, string Types)[] Topics =
    [
        ("Run, join or host", "Federation JobOptions LocalRunOptions JoinOptions FederationServerOptions"),
        ("Parties and trainers", "Party TorchParty ModelWeights RoundPlan RoundSummary ClassScores"),
        ("Use a service", "FederationClient FederationClientOptions"),
        ("Site functions", "Sites SitesOptions SiteFunctions ArgumentRule NamedValues SiteTable SiteFunctionException"),
        ("Results", "FederationResult FederationProgress FederationException Diagnostic DiagnosticSeverity DiagnosticAudience"),
        ("Predict with a model of a table", "TableModel SchemaRows TableAnswer"),
    ];

    public static HashSet<Type> PublicTypes { get; } =
    [
        .. SourceProjects
            .Folders.Select(folder => Path.GetFileName(folder))
            .Where(name => File.Exists(Path.Combine(AppContext.BaseDirectory, $"{name}.dll")))
            .SelectMany(name => Assembly.Load(name).GetExportedTypes()),
    ];

    public static IEnumerable<string> DocumentedNames => Topics.SelectMany(topic => topic.Types.Split(' '));

    public static string Write()
    {
        var index = Topics.Select(topic => new[] { topic.Title, string.Join(", ", topic.Types.Split(' ').Select(Link)) });
        var sections = Topics.SelectMany(topic =>
            topic.Types.Split(' ').Select(name => Section(Find(name))).Prepend($"\n## {topic.Title}\n")
        );
        return Introduction + GeneratedPage.Table(["Purpose", "Types"], index) + string.Concat(sections) + GeneratedPage.Footer;
    }

    private static Type Find(string name) => Assert.Single(PublicTypes, type => type.Name == name);

    private static string Link(string type) => $"[{type}](#{type.ToLowerInvariant()})";

    private static string Section(Type type)
    {
        string title = $"\n### {type.Name}\n\nNamespace `{type.Namespace}`, package `{type.Assembly.GetName().Name}`.";
        string[][] rows = [.. RowsOf(type)];
        return $"{title}\n\n{DocComments.Summary(type)}\n" + (rows is [] ? "" : GeneratedPage.Table(["Member", "Summary"], rows));
    }

    private static IEnumerable<string[]> RowsOf(Type type) =>
        CSharpSignature.MembersOf(type).Select(member => new[] { $"`{CSharpSignature.Of(member)}`", DocComments.Summary(member) });
}
