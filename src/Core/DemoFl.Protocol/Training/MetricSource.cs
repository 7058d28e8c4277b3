namespace DemoFl.Protocol;

/// <summary>How parties measured the metrics of a round.</summary>
internal enum MetricSource
{
    /// <summary>The trainers do not say, or they differ.</summary>
    Unspecified = 0,

    /// <summary>On the training data, while the local model changed.</summary>
    Training = 1,

    /// <summary>On validation data, with the global model as received.</summary>
    Validation = 2,
}
