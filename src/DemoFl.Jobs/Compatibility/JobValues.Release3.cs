namespace DemoFl.Jobs;

public sealed partial class JobValues
{
    /// <summary>The same settings, with typed durations read as seconds, to resume a run which release 3 or earlier stored.</summary>
    internal JobValues WithDurationsInSeconds() => new(this) { SchemaReader = path => ReadSchema(path).WithDurationsInSeconds() };
}
