using System.Collections.Concurrent;
using DemoFl.Consent;
using DemoFl.JobCode;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Sites;

/// <summary>Gives one party's jobs the workspaces of their projects, and holds them to the rules of those. Thread-safe.</summary>
internal sealed class PartyWorkspaces(SiteSettings host, PartyProjects projects, int party)
{
    private const int MaxJobs = 64;

    private readonly ConcurrentDictionary<RunId, DatasetDigests> _digests = new();

    /// <summary>The kept columns that a job may read.</summary>
    public IKeptColumns ColumnsOf(JobOffer offer) =>
        Of(offer) is { } workspace && offer.Terms.Noise is null ? new KeptColumns(workspace, () => KeptIn(offer)) : NoKeptColumns.Instance;

    /// <summary>The workspace for a job's code or a party's own functions; null if the job's project has none.</summary>
    /// <param name="offer">The job.</param>
    /// <param name="data">The full path for which its code is approved; null without code.</param>
    public CodeWorkspace? ForCode(JobOffer offer, string? data) =>
        Of(offer) is { } workspace ? new(workspace, data is null ? null : new WorkspaceWriter(offer.Terms.CodeSha256, data)) : null;

    /// <summary>Returns if the job may have the files and columns that it needs. A blocked workspace leaves a request.</summary>
    /// <exception cref="NoAnswerException">The job is refused.</exception>
    /// <exception cref="Node.NodeRefusedException">It waits for the owner.</exception>
    public void RequireToJoin(JobOffer offer, JobConsent consent)
    {
        if (RequireUsed(offer) is not { } workspace)
        {
            return;
        }

        new KeptColumns(workspace, () => KeptIn(offer)).RequireTypes();
        if (workspace.FindBlock(offer.Terms.CodeSha256) is not { } block)
        {
            return;
        }

        var project = workspace.Project;
        var request = block.RequestIn(project) with { Author = offer.Brief.Author };
        const string Concerns = ", which has results of earlier data or of revoked code";
        consent.RequireGrants(offer, new Section(project.Place, request) { Cause = Concerns, IsOutdated = IsOutdated });
        workspace.Accept(block);

        // Emptying the workspace, putting the table back and approving the code again all end the wait.
        bool IsOutdated()
        {
            try
            {
                return workspace.FindBlock(offer.Terms.CodeSha256)?.RequestIn(project).Version != request.Version;
            }
            catch (Exception e) when (e is NoAnswerException || Refusals.IsExpected(e))
            {
                return true;
            }
        }
    }

    /// <summary>Checks an answer before it leaves. One that rests on kept columns is charged like a call, unless it is one.</summary>
    /// <exception cref="NoAnswerException">The workspace may no longer be used, or a limit is reached.</exception>
    public void Release(JobOffer offer, RoundOrder order, PartyAnswer answer)
    {
        if (RequireUsed(offer) is not { } workspace)
        {
            return;
        }

        workspace.RequireUnblocked();
        bool hasData = answer is not BlankAnswer && answer.Exemption != LogExemption.NoData;
        if (hasData && !offer.Declaration.CallsFunctions() && KeptIn(offer) is not [])
        {
            workspace.Project.Charge(new ProjectCounts(Calls: 1, Numbers: order.Length), key: null);
        }
    }

    private static SchemaField[] KeptIn(JobOffer offer) => KeptFields.In(PartyProjects.JobOf(offer));

    private Workspace? Of(JobOffer offer)
    {
        if (projects.Of(offer) is not { Terms.Scope.HasWorkspace: true } project || offer.Declaration == ProjectDeclaration.Proposal)
        {
            return null;
        }

        var folder = new WorkspaceFolder(host.Owner.State, project.Id, host.NameOf(party));
        if (_digests.Count > MaxJobs)
        {
            _digests.Clear();
        }

        var digests = _digests.GetOrAdd(offer.Run, _ => new DatasetDigests(host));
        return new Workspace(folder, project, () => digests.Of(offer.Dataset ?? DataSettings.Unnamed));
    }

    /// <summary>The workspace if the job reads its files or columns; otherwise null.</summary>
    private Workspace? RequireUsed(JobOffer offer)
    {
        if (Of(offer) is not { } workspace)
        {
            return null;
        }

        if (host.Count > 1 || host.Data.Partition.Parts > 1)
        {
            throw new NoAnswerException("it shares its dataset with other parties (--count or --parts), and so keeps no workspace");
        }

        var kept = KeptIn(offer);
        bool hasFiles = offer.Terms.CodeSha256 is not "" && workspace.Project.RequireScope().Workspace > 0;
        if (kept is [] && !hasFiles)
        {
            return null;
        }

        if (offer.Terms.Noise is not null)
        {
            throw new NoAnswerException(KeptFields.NoEpsilon);
        }

        if (kept is not [])
        {
            new KeptColumns(workspace, () => kept).RequireAll();
        }

        return workspace;
    }
}
