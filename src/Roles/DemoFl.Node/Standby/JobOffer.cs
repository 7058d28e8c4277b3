using DemoFl.Consent;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;

namespace DemoFl.Node.Standby;

/// <summary>A job as a server announces it.</summary>
/// <param name="Run">Stays the same while the job is suspended and resumed.</param>
/// <param name="Terms">The part that the node enforces in every round.</param>
/// <param name="Brief">The server's description; empty but for the task at a node that chooses no datasets.</param>
/// <param name="Digest">SHA-256 of the run id and the whole announcement.</param>
internal sealed record JobOffer(RunId Run, JobTerms Terms, JobBrief Brief, Hash256 Digest)
{
    private const int MaxSettings = 1024;
    private const int MaxReaders = 512;

    /// <summary>The archive of the job's code, not yet verified; or empty.</summary>
    public ReadOnlyMemory<byte> Code { get; init; }

    /// <summary>The terms of the job's project, not yet verified; or empty.</summary>
    public string Project { get; init; } = "";

    /// <summary>Whether a request that arises in a round makes the job wait. Only a queue can.</summary>
    public bool WaitsForOwners => Brief.Number > 0 && (Project is not "" || Brief.WaitsForOwners);

    /// <summary>The name of the job's dataset; null for the unnamed one.</summary>
    public string? Dataset => Brief.Dataset.Length > 0 ? Brief.Dataset : null;

    /// <summary>Whether a revealed sum may be exact and over two sites, so that each learns the other's part.</summary>
    public bool HasTwoSites => Terms is { KMin: <= TwoSites.Count, Noise: null, Delivery.HasLeaders: true };

    /// <summary>Whether the server says that only some of its users can read the job.</summary>
    public bool IsRestricted => Brief.Readers.Count > 0;

    /// <summary>Whether the job has fewer readers than usual. A project's job is usually restricted to its analysts.</summary>
    public bool HasFewerReaders
    {
        get
        {
            string[]? analysts = Declaration == ProjectDeclaration.Proposal ? null : ProjectTerms.Find(Project)?.Scope.Analysts;
            return IsRestricted && (analysts is null || analysts.Except(Brief.Readers).Any());
        }
    }

    public Declaration Declaration => Terms.Declaration;

    /// <exception cref="WireFormatException">A field is out of its bounds.</exception>
    public static JobOffer Of(RunId run, JobTerms terms, JoinAccepted accepted)
    {
        var sent = accepted.Job.Brief ?? new JobBrief();
        var brief = new JobBrief
        {
            Number = sent.Number,
            Name = Field.Text(sent.Name, "brief.name"),
            Task = sent.Task.Length > 0 ? Field.Text(sent.Task, "brief.task") : terms.Declaration.Task,
            Author = Field.Text(sent.Author, "brief.author"),
            Readers = { Field.List(sent.Readers, "brief.readers", MaxReaders, name => Field.Text(name, "brief.readers")) },
            Purpose = Field.Text(sent.Purpose, "brief.purpose"),
            Dataset = sent.Dataset.Length > 0 ? NodeReports.DatasetName(sent.Dataset) : "",
            WaitsForOwners = sent.WaitsForOwners,
            Declaration = Field.Text(sent.Declaration, "brief.declaration"),
            Settings = { Field.List(sent.Settings, "brief.settings", MaxSettings, setting => setting) },
        };
        byte[] announcement = [.. Field.Of(run).Span, .. accepted.Job.ToByteArray()];
        return new JobOffer(run, terms, brief, Hash256.Of(announcement)) { Code = accepted.Code.Memory, Project = accepted.Job.Project };
    }
}
