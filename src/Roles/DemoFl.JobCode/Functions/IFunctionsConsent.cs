using DemoFl.Consent;
using DemoFl.Protocol;

namespace DemoFl.JobCode;

/// <summary>The owner's consent to one job of site functions. Thread-safe.</summary>
internal interface IFunctionsConsent
{
    CodePermit Permit { get; }

    /// <summary>The job's project, or null.</summary>
    ProjectGrant? Project { get; }

    /// <summary>The keys of the findings in the job's request.</summary>
    string[] Disclosures { get; }

    /// <summary>Whether that request has named this site as one by which the job differs from earlier ones.</summary>
    bool IsToldOf(string exposed);

    /// <summary>Returns if the party may join the job, and otherwise asks the owner.</summary>
    /// <exception cref="Node.NodeRefusedException">A request is denied, or waits for the owner.</exception>
    /// <exception cref="Node.UnreadTableException">The request must first be compared with the table.</exception>
    void RequireToJoin();

    /// <summary>Holds the server to the sites that the owner was shown, as far as the node's roster knows their keys.</summary>
    /// <exception cref="Learning.NoAnswerException">The round has another, or lacks one.</exception>
    void RequireSites(RoundOrder order);
}
