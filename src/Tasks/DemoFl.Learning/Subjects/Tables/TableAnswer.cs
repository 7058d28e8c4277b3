namespace DemoFl.Learning;

/// <summary>A model's prediction for one row.</summary>
/// <param name="Line">The row's line in the file, or its number in the worksheet.</param>
/// <param name="Identifier">The row's identifier, if the schema has an identifier column.</param>
/// <param name="Target">The observed value or class index; NaN if missing.</param>
/// <param name="Outputs">The class probabilities, or the predicted value.</param>
public readonly record struct TableAnswer(int Line, string? Identifier, double Target, ReadOnlyMemory<float> Outputs)
{
    /// <summary>The class with the highest probability.</summary>
    public int Class
    {
        get
        {
            var outputs = Outputs.Span;
            int best = 0;
            for (int i = 1; i < outputs.Length; i++)
            {
                best = outputs[i] > outputs[best] ? i : best;
            }

            return best;
        }
    }
}
