using System.Reflection;

namespace DemoFl.Cli.Tests.Reference;

/// <summary>Generates the C# API reference from the assemblies and their XML documentation.</summary>
internal static class CSharpPage
{
    private const string Introduction = """
        # C# API

        The types on this page, and those that their signatures lead to, are meant for users. [Extending DemoFl](../develop/extending.md)
        has complete programs. The namespace `DemoFl.V1` is generated from the [wire protocol](protocol.md). Other types are public so that
        DemoFl's libraries can call each other: they stay compatible once released, but are hidden from IntelliSense. Each library's
        `PublicAPI.Shipped.txt` lists its released members.

        """;

    private static readonly (string Title, string Types)[] Topics =
    [
        ("Read a job", "JobFile JobFactory JobReference SettingsException"),
        ("Embed a server", "Server ServerSettings IRunObserver RoundReport"),
        ("Embed a node", "Node NodeOptions NodePolicy ServerConnection INodeObserver"),
        ("Run without a server", "Institution InstitutionSettings PeerList"),
        ("Keys and trust", "IdentityKey Roster RosterTrust FirstUseTrust"),
        ("Train a model", "ITrainer EmbeddedTrainer JobTerms TrainingResult"),
        ("Write a strategy", "IStrategy StrategyRound"),
        ("Load data", "Datasets Dataset TrainTest Partitioner"),
        ("Use a trained model", "ITableModel TableModel TreesFile TableAnswer Safetensors"),
        ("Add a task", "IRoundSubject IPartySubject ExactAnswer NoAnswerException"),
    ];

    /// <summary>Types that users create, call or catch, although no signature leads to them. The page gives only their summaries.</summary>
    private static readonly string[] Related =
    [
        "ExternalTrainer",
        "TableTrainer",
        "SubjectQuestion",
        "SubjectOrder",
        "NodeName",
        "IdentityPublicKey",
        "IdentityFileException",
        "NodeRefusedException",
        "TrainerException",
        "UnusableSumException",
    ];

    /// <summary>The libraries' public top-level types, without the generated wire format.</summary>
    public static HashSet<Type> PublicTypes { get; } =
    [
        .. Directory
            .EnumerateDirectories(Path.Combine(Repository.Root, "src"), "DemoFl.*")
            .Select(folder => Path.GetFileName(folder))
            .Where(name => File.Exists(Path.Combine(AppContext.BaseDirectory, $"{name}.dll")))
            .SelectMany(name => Assembly.Load(name).GetExportedTypes())
            .Where(type => !type.IsNested && type.Namespace != "DemoFl.V1"),
    ];

    public static IEnumerable<Type> DocumentedTypes => Topics.SelectMany(topic => topic.Types.Split(' ')).Concat(Related).Select(Find);

    public static string Write()
    {
        var index = Topics.Select(topic => new[] { topic.Title, string.Join(", ", topic.Types.Split(' ').Select(Link)) });
        var sections = Topics.SelectMany(topic =>
            topic.Types.Split(' ').Select(name => Section(Find(name))).Prepend($"\n## {topic.Title}\n")
        );
        var related = Related.Select(Find).Select(type => new[] { $"`{type.FullName}`", DocComments.Summary(type) });
        return Introduction
            + GeneratedPage.Table(["Purpose", "Types"], index)
            + string.Concat(sections)
            + "\n## Related types\n"
            + GeneratedPage.Table(["Type", "Summary"], related)
            + GeneratedPage.Footer;
    }

    private static Type Find(string name) => Assert.Single(PublicTypes, type => type.Name == name);

    private static string Link(string type) => $"[{type}](#{type.ToLowerInvariant()})";

    private static string Section(Type type)
    {
        var members = CSharpSignature
            .MembersOf(type)
            .Select(member => new[] { $"`{CSharpSignature.Of(member)}`", DocComments.Summary(member) });
        return $"\n### {type.Name}\n\nNamespace `{type.Namespace}`, package `{type.Assembly.GetName().Name}`.\n\n{DocComments.Summary(type)}\n"
            + GeneratedPage.Table(["Member", "Summary"], members);
    }
}
