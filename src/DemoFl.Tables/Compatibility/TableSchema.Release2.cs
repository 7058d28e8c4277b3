namespace DemoFl.Tables;

public sealed partial record TableSchema
{
    /// <summary>Reads a file without the properties that release 2 ignored, to resume a run which that release stored.</summary>
    /// <inheritdoc cref="Read(string)" path="/exception"/>
    public static TableSchema ReadAsRelease2(string path) => Read(path, AsRelease2, isOfNewJob: false);

    private static FieldDocument AsRelease2(FieldDocument field) =>
        field with
        {
            Exclude = null,
            Format = null,
            DecimalChar = null,
            GroupChar = null,
            FalseValues = field.FalseValues?.Take(1).ToList(),
            TrueValues = field.TrueValues?.Take(1).ToList(),
            Constraints = field.Constraints?.IgnoringExclusiveBounds(),
        };
}
