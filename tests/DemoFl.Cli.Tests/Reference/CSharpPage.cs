using System.ComponentModel;
using System.Reflection;
using System.Text.RegularExpressions;

namespace DemoFl.Cli.Tests.Reference;

/// <summary>Generates the C# API reference from the assemblies and their XML documentation.</summary>
internal static partial class CSharpPage
{
    private const string SdkIntroduction = """
        # C# API

        Most programs need only `DemoFl.Sdk`, which the [guide](../guides/csharp.md) introduces. Any other type in a signature is among the
        [libraries underneath](../develop/csharp-libraries.md).

        """;

    private static readonly (string Title, string Types)[] SdkTopics =
    [
        ("Run, join or host", "Federation JobOptions LocalRunOptions JoinOptions FederationServerOptions"),
        ("Parties and trainers", "Party TorchParty ModelWeights RoundPlan RoundSummary ClassScores"),
        ("Use a service", "FederationClient FederationClientOptions"),
        ("Site functions", "Sites SitesOptions SiteFunctions ArgumentRule NamedValues SiteTable SiteFunctionException"),
        ("Results", "FederationResult FederationProgress FederationException Diagnostic DiagnosticSeverity DiagnosticAudience"),
    ];

    private static readonly (string Title, string Types)[] LibraryTopics =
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

    /// <summary>Types that users create, call or catch, although no signature leads to them.</summary>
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

    public static IEnumerable<Type> DocumentedTypes => TopicTypes.Concat(Related.Select(Find));

    private static IEnumerable<Type> TopicTypes => SdkTopics.Concat(LibraryTopics).SelectMany(topic => topic.Types.Split(' ')).Select(Find);

    private static IEnumerable<Type> OtherTypes =>
        SignatureTypes.ForUsers().Except(TopicTypes).OrderBy(type => $"{type.Name} {type.Namespace}", StringComparer.Ordinal);

    public static string WriteSdk() => Write(SdkIntroduction, SdkTopics, [.. OtherTypes.Where(IsInSdk)]);

    /// <summary>The entries that the site appends to docs/develop/csharp-libraries.md, which has their introduction.</summary>
    public static string WriteLibraries() => Write("", LibraryTopics, [.. OtherTypes.Where(type => !IsInSdk(type))]);

    private static bool IsInSdk(Type type) => type.Assembly.GetName().Name is "DemoFl.Sdk" or "DemoFl.TorchSharp";

    private static string Write(string introduction, (string Title, string Types)[] topics, Type[] related)
    {
        var index = topics.Select(topic => new[] { topic.Title, string.Join(", ", topic.Types.Split(' ').Select(Link)) });
        var sections = topics.SelectMany(topic =>
            topic.Types.Split(' ').Select(name => Section(Find(name))).Prepend($"\n## {topic.Title}\n")
        );
        return introduction
            + GeneratedPage.Table(["Purpose", "Types"], index)
            + string.Concat(sections)
            + (related is [] ? "" : "\n## Related types\n")
            + string.Concat(related.Select(Section))
            + GeneratedPage.Footer;
    }

    /// <summary>A hidden type may have the same name.</summary>
    private static Type Find(string name) =>
        Assert.Single(PublicTypes, type => type.Name == name && !type.IsDefined(typeof(EditorBrowsableAttribute), inherit: false));

    private static string Link(string type) => $"[{type}](#{type.ToLowerInvariant()})";

    private static string Section(Type type)
    {
        string title = $"\n### {NameOf(type)}\n\nNamespace `{type.Namespace}`, package `{type.Assembly.GetName().Name}`.";
        string[][] rows = [.. RowsOf(type)];
        return $"{title}\n\n{DocComments.Summary(type)}\n" + (rows is [] ? "" : GeneratedPage.Table(["Member", "Summary"], rows));
    }

    private static string NameOf(Type type) => type.Name.Split('`')[0];

    /// <summary>A nested type, such as one kind of event, is a row with its properties.</summary>
    private static IEnumerable<string[]> RowsOf(Type type)
    {
        foreach (var member in CSharpSignature.MembersOf(type).Where(IsCurrent))
        {
            yield return [$"`{CSharpSignature.Of(member)}`", DocComments.Summary(member)];
        }

        foreach (var nested in type.GetNestedTypes().Where<Type>(IsCurrent).OrderBy(nested => nested.MetadataToken))
        {
            var parts = CSharpSignature
                .MembersOf(nested)
                .Where(member => member is not MethodBase)
                .Select(member => CSharpSignature.Of(member).Split(" {")[0]);
            yield return [$"`{NameOf(type)}.{nested.Name} {{ {string.Join(", ", parts)} }}`", DocComments.Summary(nested)];
        }
    }

    private static bool IsCurrent(MemberInfo member) => !CompatibilityName().IsMatch(member.Name);

    [GeneratedRegex(@"Release\d|^Legacy")]
    private static partial Regex CompatibilityName();
}
