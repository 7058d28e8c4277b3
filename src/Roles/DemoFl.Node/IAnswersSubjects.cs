using DemoFl.Privacy;

namespace DemoFl.Node;

/// <summary>A trainer that also handles its job's auxiliary tasks, besides federated averaging.</summary>
internal interface IAnswersSubjects
{
    /// <summary>Handlers by task name; available once the job is known.</summary>
    IReadOnlyDictionary<string, IPartySubject> Subjects { get; }

    /// <summary>The privacy budget of the trainer's data, which the node's gate charges; null if it is not tracked.</summary>
    SpendingRule? Spending { get; }
}
