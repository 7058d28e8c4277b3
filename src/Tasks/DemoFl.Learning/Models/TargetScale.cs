namespace DemoFl.Learning;

/// <summary>A model's target scaling. Regression with federated preprocessing learns z-scores; all other models use the identity.</summary>
internal readonly record struct TargetScale(float Center, float Scale)
{
    /// <summary>Scales a target for the loss.</summary>
    public float Of(float target) => (target - Center) / Scale;

    /// <summary>Converts a prediction back to the target's units.</summary>
    public float Back(float prediction) => (prediction * Scale) + Center;
}
