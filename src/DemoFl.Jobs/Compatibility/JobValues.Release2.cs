using DemoFl.Tables;

namespace DemoFl.Jobs;

public sealed partial class JobValues
{
    /// <summary>The same settings, with schemas read as release 2 did, to resume a run which that release stored.</summary>
    public JobValues WithRelease2Schema() => new JobValues(this) { SchemaReader = TableSchema.ReadAsRelease2 }.WithDurationsInSeconds();
}
