namespace DemoFl.Relay;

/// <summary>
/// A node has this server's own word of a term or round that the run's journal does not know: the run folder is an older copy, and its run must go on under
/// another id (<see cref="Backups.RunBackup.Renew"/>).
/// </summary>
internal sealed class OutdatedRunException(string folder, Term term, Round round, RunHead head) : IOException(
    $"The run in {folder} is stale: it ends at term {term} and round {round}, "
        + $"but a node holds this server's signature for term {head.Term} and round {head.Round}"
);
