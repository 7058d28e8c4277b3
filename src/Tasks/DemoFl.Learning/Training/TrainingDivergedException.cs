namespace DemoFl.Learning;

/// <summary>Local training left the finite numbers. The text says what to change and tells nothing of the examples.</summary>
/// <param name="epoch">The epoch whose loss is not finite, from 1.</param>
/// <param name="learningRate">The learning rate it happened with.</param>
internal sealed class TrainingDivergedException(int epoch, float learningRate) : ArithmeticException(
    $"training diverged in epoch {epoch}: the loss is not finite; lower lr, which is {learningRate}, or scale the features"
);
