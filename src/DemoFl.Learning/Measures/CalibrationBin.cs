namespace DemoFl.Learning;

/// <summary>One of ten equal-width bins of a reliability diagram, by the probability of the predicted class.</summary>
/// <param name="Count">The number of examples.</param>
/// <param name="Probability">The mean predicted probability; NaN for an empty bin.</param>
/// <param name="Accuracy">The fraction predicted correctly; equals the mean probability for a calibrated model.</param>
internal sealed record CalibrationBin(long Count, double Probability, double Accuracy);
