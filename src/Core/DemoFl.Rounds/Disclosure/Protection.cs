namespace DemoFl.Rounds;

/// <summary>The protection of a round's aggregate. It decides which owners accept the round.</summary>
internal enum Protection
{
    /// <summary>Model updates and metrics, without disclosure control. Accepted unless the owner requires differential privacy.</summary>
    Training,

    /// <summary>Exact values outside the levels. Allowing the task by name is the owner's consent.</summary>
    ByName,

    /// <summary>Exact values in a training job, without disclosure control. Refused by owners who name a level.</summary>
    WithoutLevel,

    /// <inheritdoc cref="Privacy.ProtectionLevel.Audited"/>
    Audited,

    /// <inheritdoc cref="Privacy.ProtectionLevel.Strict"/>
    Strict,

    /// <summary>Differential privacy, charged to the owner's privacy budget. See <see cref="GaussianRounds"/>.</summary>
    Dp,

    /// <summary>Exact answers to the questions of a plan. The party's handler checks its owner's approval.</summary>
    Approved,
}
