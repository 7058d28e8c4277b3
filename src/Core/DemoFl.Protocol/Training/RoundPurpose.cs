namespace DemoFl.Protocol;

/// <summary>The content of a party's answer in a training run.</summary>
internal enum RoundPurpose
{
    /// <summary>The model update and its metrics.</summary>
    Update = 0,

    /// <summary>Only the magnitude of each tensor's update. The party keeps the update for the next round.</summary>
    Calibration = 1,

    /// <summary>Only metrics of the global model on the party's validation data.</summary>
    Evaluation = 2,
}
