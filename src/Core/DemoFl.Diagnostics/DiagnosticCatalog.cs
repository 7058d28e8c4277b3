using System.Diagnostics.CodeAnalysis;

namespace DemoFl.Diagnostics;

/// <summary>Every declared code, by the topics of the reference page.</summary>
internal static class DiagnosticCatalog
{
    public static IReadOnlyList<Topic> Topics { get; } =
    [
        TopicOf("Jobs and runs", typeof(GeneralCodes)),
        TopicOf("Tables and schemas", typeof(TableCodes)),
        TopicOf("Studies", typeof(StudyCodes)),
        TopicOf("Site functions", typeof(FunctionCodes)),
        TopicOf("Training", typeof(TrainingCodes)),
        TopicOf("Trainers", typeof(TrainerCodes)),
        TopicOf("Evaluation", typeof(EvaluationCodes)),
        TopicOf("Using a model", typeof(ModelCodes)),
        TopicOf("The ledger", typeof(LedgerCodes)),
        TopicOf("The market", typeof(MarketCodes)),
        TopicOf("Nodes", typeof(NodeCodes)),
        TopicOf("Servers", typeof(ServerCodes)),
        TopicOf("Setup, keys and backups", typeof(SetupCodes)),
    ];

    public static IEnumerable<DiagnosticCode> All => Topics.SelectMany(topic => topic.Codes);

    public static DiagnosticCode? Find(string name) => All.FirstOrDefault(code => code.Name == name);

    private static Topic TopicOf(
        string title,
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicFields)] Type declarations
    ) => new(title, [.. declarations.GetFields().Select(field => field.GetValue(null)).OfType<DiagnosticCode>()]);

    public sealed record Topic(string Title, IReadOnlyList<DiagnosticCode> Codes);
}
