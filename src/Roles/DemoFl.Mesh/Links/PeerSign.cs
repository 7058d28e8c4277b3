namespace DemoFl.Mesh.Links;

/// <summary>A peer's last reported Raft status.</summary>
/// <param name="Silence">Time since the report.</param>
/// <param name="Agreed">Index of the peer's last applied entry.</param>
/// <param name="Lacked">Replication lag in entries, measured against this member at the time of the report.</param>
/// <param name="Counts">Whether the peer was a voting member.</param>
internal readonly record struct PeerSign(TimeSpan Silence, long Agreed, long Lacked, bool Counts);
