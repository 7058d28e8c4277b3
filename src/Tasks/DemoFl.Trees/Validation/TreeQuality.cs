namespace DemoFl.Trees;

/// <summary>Validation metrics on held-out rows.</summary>
/// <param name="Rounds">Boosting rounds completed.</param>
/// <param name="Loss">The mean log loss, weighted by the class weights, or the root mean squared error.</param>
/// <param name="Accuracy">Classification accuracy; NaN for regression.</param>
/// <param name="Score">R2 for regression; NaN for classification, or if it is undefined.</param>
internal sealed record TreeQuality(int Rounds, double Loss, double Accuracy, double Score);
