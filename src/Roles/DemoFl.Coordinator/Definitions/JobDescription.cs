namespace DemoFl.Coordinator.Definitions;

/// <summary>The parts of a job file that hosts and owners read, and that the task's rounds do not.</summary>
internal sealed record JobDescription
{
    /// <summary>The author's explanation for data owners, or empty.</summary>
    public string Purpose { get; init; } = "";

    /// <summary>The name of the dataset that each node uses; empty for its unnamed one.</summary>
    public string Dataset { get; init; } = "";

    /// <summary>The names of the nodes that may join; empty for any.</summary>
    public IReadOnlyList<string> Sites { get; init; } = [];

    /// <summary>Whether the host knows every party beforehand, as in a local run and among institutions. Set by the host.</summary>
    public bool HasFixedMembers { get; init; }

    /// <summary>The written value of <c>on-party-lost</c>, or null. The rules have the effective one.</summary>
    public PartyLossPolicy? WrittenPartyLoss { get; init; }

    /// <summary>Whether the job sets a <c>party-deadline</c> that takes effect only with fixed parties.</summary>
    public bool HasPartyDeadline { get; init; }

    /// <summary>The sites without which the job does not begin.</summary>
    public SiteDemand Demand { get; init; }

    /// <summary>The study plan or evaluation that is announced for the owners' approval; empty if the job has none.</summary>
    public string Plan { get; init; } = "";

    /// <summary>The terms of the job's project; empty if it has none.</summary>
    public string Project { get; init; } = "";

    /// <summary>The rounds of its project that the job is known to need at each site.</summary>
    public int ProjectRounds { get; init; }

    /// <summary>Whether a node leaves the run until its owner has decided on a request, instead of declining the round.</summary>
    public bool WaitsForOwners { get; init; }

    /// <summary>The files that parties fetch by their hashes, because they are too large to repeat in every round's state.</summary>
    public IReadOnlyList<Blob> Files { get; init; } = [];

    /// <summary>The time that a queued job may wait for its parties; zero for no limit.</summary>
    public TimeSpan GatherDeadline { get; init; }

    /// <summary>The time without a call after which a queue stops a driven job.</summary>
    public TimeSpan IdleDeadline { get; init; }

    /// <summary>The code that nodes must train with, or null. A server only passes it on.</summary>
    public DemoFl.Storage.CodeArchive? Code { get; init; }

    /// <summary>The name of the runtime in which each node runs that code; empty for its default one.</summary>
    public string Runtime { get; init; } = "";

    /// <summary>The hash of the start model, if it came from a file.</summary>
    public Hash256? StartHash { get; init; }

    /// <summary>The keys that ask for SGD, if the job uses it where L-BFGS would give the pooled fit; otherwise empty.</summary>
    public IReadOnlyList<string> SgdKeys { get; init; } = [];

    /// <summary>Findings about the job's settings, which the coordinator reports as the run begins.</summary>
    public IReadOnlyList<Diagnostic> Diagnostics { get; init; } = [];

    /// <summary>Why a queue does not take the job, which is valid but cannot succeed; or null. A queued job still runs.</summary>
    public string? Objection { get; init; }
}

/// <summary>The author's request for a job.</summary>
/// <param name="Number">The job's number; 0 outside a queue.</param>
/// <param name="Name">The name given at submission, or empty.</param>
/// <param name="Author">The name of the submitter's token, or empty.</param>
internal sealed record Submission(uint Number = 0, string Name = "", string Author = "")
{
    /// <summary>The same object in every turn of a queued job; null outside a queue.</summary>
    public CarriedState? Carried { get; init; }

    /// <summary>The calls of a driven job, which outlast its turns; null for other jobs.</summary>
    public Calls.CallDesk? Calls { get; init; }

    /// <summary>The sites that a queued job had before this turn; empty if it had none, or they are unknown.</summary>
    public IReadOnlyList<string> PreviousSites { get; init; } = [];

    /// <summary>The time since which the queue has waited for the job's sites; null outside a queue.</summary>
    public DateTimeOffset? AwaitedSince { get; init; }

    /// <summary>Whether the job had ended and is about to continue, for which nodes ask their owners again.</summary>
    public bool AsksOwnersAgain { get; init; }

    /// <inheritdoc cref="JobReaders.Of"/>
    public IReadOnlyList<string> Readers { get; init; } = [];

    public bool IsRestricted => Readers.Count > 0;

    /// <summary>The keys that the author set explicitly; null if unknown.</summary>
    public IReadOnlyList<string>? GivenKeys { get; init; }
}

/// <summary>The sites without which a job does not begin.</summary>
internal enum SiteDemand
{
    /// <summary>None, as long as there are enough. The analyst is warned of the absent ones.</summary>
    Enough,

    /// <summary>The same without a warning, because the job says that any sites will do.</summary>
    Any,

    /// <summary>Those that the job names, or else those of the server's roster, if it has one.</summary>
    Listed,

    /// <summary>Those of the roster, and every other site that is online.</summary>
    All,
}
