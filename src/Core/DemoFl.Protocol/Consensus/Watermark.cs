namespace DemoFl.Protocol;

/// <summary>
/// The progress that a Raft member has shown to a peer. Each position is the Raft term of a message and the log length that it confirmed.
/// A member that is behind its watermark was rolled back, for example to a backup.
/// </summary>
/// <param name="Highest">The highest position on any disk. It binds every voter, because a new disk is admitted by a later entry.</param>
/// <param name="Disk">The disk that the peer heard from last.</param>
/// <param name="OnDisk">The highest position on that disk. It binds that disk even before its admission.</param>
internal sealed record Watermark(LogPosition Highest, DiskId Disk, LogPosition OnDisk);
