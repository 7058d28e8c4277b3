using System.Text.Json.Serialization;

namespace DemoFl.Coordinator.Events;

// The events of servers, the job queue, the local launcher and consensus.
internal abstract partial record RunLine
{
    /// <summary>A host accepts connections. A server of a cluster adds its address for other servers, and its name.</summary>
    public sealed record Listening(string Address, string? Pages) : RunLine
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public string? Run { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public string? Cluster { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public string? Name { get; init; }
    }

    /// <summary>A job service's form of <see cref="Listening"/>.</summary>
    public sealed record ServiceListening(string Address, string? Pages, string? TokenFile) : RunLine
    {
        internal override string Kind => "listening";
    }

    /// <summary>A stale run folder resumes under a new id.</summary>
    public sealed record Renewed(string Run, string Reason) : RunLine;

    public sealed record Finished(bool Succeeded, string Reason, string? Checkpoint, string? Best, ulong? BestRound) : RunLine;

    /// <summary>A client's form of <see cref="Finished"/>, for a job whose log has no end.</summary>
    public sealed record JobFinished(bool Succeeded, string Reason) : RunLine
    {
        internal override string Kind => "finished";
    }

    public sealed record CertificateRenewed(DateTime NotAfter) : RunLine;

    public sealed record CertificateUnusable(string Reason) : RunLine;

    public sealed record CertificateExpires(DateTime NotAfter) : RunLine;

    /// <summary>A queued job cannot run yet.</summary>
    public sealed record Waiting(string Reason) : RunLine
    {
        /// <summary>Whether every site refuses to begin it.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        [JsonPropertyName("refused")]
        public bool IsRefused { get; init; }
    }

    /// <summary>A job yields to the job with this number, or with 0 to a private job.</summary>
    public sealed record Suspended(uint For) : RunLine;

    public sealed record JobResumed : RunLine;

    /// <summary>The local launcher creates many nodes' keys.</summary>
    public sealed record Preparing(int Nodes) : RunLine;

    public sealed record StandingStill(string WaitingFor, int Seconds) : RunLine;

    public sealed record LeaderKilled(string Node) : RunLine;

    public sealed record NodeDied(string Node, int ExitCode) : RunLine;

    public sealed record PartyFailed(string Name, string Detail) : RunLine;

    /// <summary>A cluster's server or an institution has learnt who coordinates.</summary>
    public sealed record Follows(string Coordinator, bool Self) : RunLine;

    public sealed record LeadersAgreed(ulong Term, IReadOnlyList<string> Leaders) : RunLine;

    /// <summary>A round is committed by consensus. <paramref name="Model"/> is a hash.</summary>
    public sealed record RoundAgreed(ulong Round, int Parties, string? Model, double? Loss, double? Accuracy) : RunLine;

    /// <summary>A cluster's form of <see cref="RoundAgreed"/>.</summary>
    public sealed record ClusterRoundAgreed(ulong Round, int Parties) : RunLine
    {
        internal override string Kind => "roundAgreed";
    }

    public sealed record EvaluationAgreed(
        ulong Round,
        int Parties,
        double? Loss,
        double? Accuracy,
        IReadOnlyDictionary<string, double?> Metrics
    ) : RunLine;

    public sealed record Reaches : RunLine
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public IReadOnlyList<string>? Servers { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public IReadOnlyList<string>? Institutions { get; init; }
    }

    public sealed record Members(IReadOnlyList<string> Servers) : RunLine;

    public sealed record Removed : RunLine;

    public sealed record WaitsToCount : RunLine;

    public sealed record Counts : RunLine;

    public sealed record RolledBack(string Witness, long Stored, long Acknowledged) : RunLine;
}
