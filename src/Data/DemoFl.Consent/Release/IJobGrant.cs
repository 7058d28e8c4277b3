using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Consent;

/// <summary>The owner's decisions on one job, as the <see cref="AnswerGate"/> consults them in every round.</summary>
internal interface IJobGrant
{
    /// <summary>Why the grant rules out a round's parties, or null. Asked before the answer is computed.</summary>
    string? ObjectionToParties(RoundOrder order);

    /// <summary>Reads the approvals again and counts an answer. Returns the log of the counts; null outside a project.</summary>
    /// <exception cref="NoAnswerException">The owner has withdrawn, or the answer lies outside the grant.</exception>
    OwnerBook? Charge(RoundOrder order, PartyAnswer answer);

    /// <summary>Called before each vector leaves, once its sites are recorded. May throw a <see cref="RecordException"/>.</summary>
    void BeforeVector();
}
