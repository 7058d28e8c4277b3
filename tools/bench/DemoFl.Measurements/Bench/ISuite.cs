namespace DemoFl.Measurements.Bench;

/// <summary>Rows that are measured together, on one set-up.</summary>
internal interface ISuite
{
    /// <summary>For <c>--only</c>.</summary>
    string Name { get; }

    /// <summary>Measures all rows.</summary>
    /// <param name="isQuick">To run everything once over, in seconds; the figures mean nothing.</param>
    Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick);
}
