namespace DemoFl.Jobs;

public sealed partial class JobValues
{
    /// <summary>Whether training holds out rows and ignores their persons.</summary>
    internal bool DrawsByRow { get; private init; }

    /// <summary>The same settings, to resume a run which release 4 or earlier stored.</summary>
    internal JobValues WithDrawsByRow() => new(this) { DrawsByRow = true };
}
