using DemoFl.Consent;
using DemoFl.Storage;

namespace DemoFl.JobCode;

/// <summary>An admitted job of training code, with the code and the places that it has at one party.</summary>
/// <param name="Node">The party's name.</param>
/// <param name="Code">The announced code, whose hash has been checked.</param>
/// <param name="Store">The dataset's approvals and folders.</param>
/// <param name="Request">The request that the owner has to approve.</param>
/// <param name="Folder">The job's folder in that store.</param>
internal sealed record TrainingTerms(string Node, CodeArchive Code, CodeStore Store, Ask Request, CodeJobFolder Folder)
{
    /// <summary>Throws if the job's table needs an approval because of other answers since the code started; null without one.</summary>
    public Action? CompareTable { get; init; }

    /// <summary>Enters the job's table in its disclosure log; null without a table.</summary>
    public Action? EnterTable { get; init; }
}
