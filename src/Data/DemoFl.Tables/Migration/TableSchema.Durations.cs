namespace DemoFl.Tables;

internal sealed partial record TableSchema
{
    /// <summary>Whether some field reads a typed duration in another unit than seconds, which release 3 never did.</summary>
    internal bool ConvertsDurations => Fields.Any(column => column.DurationUnit is not (null or 1));

    /// <summary>The schema as release 3 applied it: a typed duration is its seconds, whatever the field's unit.</summary>
    internal TableSchema WithDurationsInSeconds() => WithFields(Fields.Select(f => f with { KeepsSeconds = true }));
}
