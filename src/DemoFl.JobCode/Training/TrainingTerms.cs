using DemoFl.Privacy;
using DemoFl.Storage;

namespace DemoFl.JobCode;

/// <summary>An admitted job of training code, with the code and the places that it has at one party.</summary>
/// <param name="Node">The party's name.</param>
/// <param name="Code">The announced code, whose hash has been checked.</param>
/// <param name="Store">The dataset's approvals and folders.</param>
/// <param name="Request">The request that the owner has to approve.</param>
/// <param name="Folder">The job's folder in that store.</param>
internal sealed record TrainingTerms(string Node, CodeArchive Code, CodeStore Store, OwnerRequest Request, CodeJobFolder Folder)
{
    /// <summary>Enters the job's table in its disclosure log, once the job's sites are recorded; null without a table.</summary>
    public Action? EnterTable { get; init; }

    /// <summary>Throws a <see cref="Learning.NoAnswerException"/> if that table now needs an approval; null without a table.</summary>
    public Action? RecheckTable { get; init; }
}
