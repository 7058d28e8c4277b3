namespace DemoFl.Sdk;

/// <summary>A classifier's output for each validation example, for pooled curves. It stays on the party's node. Immutable.</summary>
public sealed class ClassScores
{
    private ClassScores(IEnumerable<int> labels, IEnumerable<double> values, bool areLogits) =>
        Message = new V1.Scores
        {
            Labels = { labels.Select(label => unchecked((uint)label)) },
            Values = { values },
            AreLogits = areLogits,
        };

    internal V1.Scores Message { get; }

    /// <summary>Scores before a sigmoid or softmax.</summary>
    /// <param name="labels">Each example's true class, from 0.</param>
    /// <param name="logits">Example by example: one value for class 1 of two classes, or one for each of up to 32 classes.</param>
    public static ClassScores FromLogits(IEnumerable<int> labels, IEnumerable<double> logits) => new(labels, logits, areLogits: true);

    /// <summary>Scores from 0 to 1.</summary>
    /// <param name="labels">Each example's true class, from 0.</param>
    /// <param name="probabilities">Example by example: one value for class 1 of two classes, or one for each of up to 32 classes.</param>
    public static ClassScores FromProbabilities(IEnumerable<int> labels, IEnumerable<double> probabilities) =>
        new(labels, probabilities, areLogits: false);
}
