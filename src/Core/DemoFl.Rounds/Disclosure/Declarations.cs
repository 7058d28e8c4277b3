using DemoFl.Protocol;

namespace DemoFl.Rounds;

/// <summary>The catalogue of every <see cref="Declaration"/>. A node knows all of them, also for tasks that it only leads.</summary>
internal static class Declarations
{
    /// <summary>The task name of training, including its preparation and evaluation.</summary>
    public const string Training = "training";

    /// <summary>In the order of the manual's table.</summary>
    public static readonly IReadOnlyList<Declaration> All =
    [
        .. TrainingDeclarations.All,
        .. PreparationDeclarations.All,
        .. EvaluationDeclarations.All,
        .. AnalyticsDeclarations.All,
        .. StudyDeclarations.All,
        FunctionsDeclaration.Calls,
        ProjectDeclaration.Proposal,
        .. TreeDeclarations.All,
        .. PeerDeclarations.All,
    ];

    private static readonly Dictionary<string, Declaration> BySubject = All.ToDictionary(d => d.Subject);

    /// <summary>The declaration of a round request's subject; null for a task of a library user.</summary>
    public static Declaration? Find(string subject) => BySubject.GetValueOrDefault(subject) is { OwnLayout: null } found ? found : null;

    /// <summary>The declarations of all levels and rounds of a task.</summary>
    public static IEnumerable<Declaration> OfTask(string task) => All.Where(d => d.Task == task);

    /// <summary>The declaration of a round.</summary>
    public static Declaration Of(RoundOrder order) =>
        order switch
        {
            SubjectOrder other => Find(other.Terms.Subject) ?? Unknown(other.Terms.Subject),
            RoundSpec { Training.Stage: not TrainingStage.Training } => TrainingDeclarations.Standardisation,
            RoundSpec { Details.IsGradient: true } => TrainingDeclarations.Linear,
            _ => TrainingDeclarations.Averaging,
        };

    /// <summary>
    /// The declaration of an announced job. Coopetitive trees are announced by their task. An unknown subject counts as revealing exact
    /// sums.
    /// </summary>
    public static Declaration OfSubject(string subject) =>
        Find(subject) ?? OfTask(subject).FirstOrDefault(declared => declared.SumsStaySecret) ?? Unknown(subject);

    /// <summary>The declaration of an announced training job, with or without noise.</summary>
    public static Declaration OfTraining(NoiseTerms? noise) =>
        noise switch
        {
            null => TrainingDeclarations.Averaging,
            { Plan: null } => TrainingDeclarations.Private,
            _ => TrainingDeclarations.PrivateTrainer,
        };

    private static Declaration Unknown(string subject) =>
        new(subject, subject, Protection.ByName)
        {
            Title = subject,
            Server = "the exact sum of the parties' answers",
            Result = "anything that follows from those sums",
        };
}
