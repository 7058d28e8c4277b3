namespace DemoFl.Learning;

/// <summary>How well a model does on a data set.</summary>
/// <param name="Loss">The mean of the model's loss; of cross-entropy, in nats, unless it was built for another.</param>
/// <param name="Accuracy">The share classified correctly, 0 to 1; 0 in regression.</param>
/// <param name="Count">The number of examples.</param>
internal sealed record Evaluation(double Loss, double Accuracy, int Count);
