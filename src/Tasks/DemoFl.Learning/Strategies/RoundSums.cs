namespace DemoFl.Learning;

/// <summary>
/// The tensors that are summed over a round's parties for the strategy, and not averaged. They are zero in every global model. Each
/// party divides its values by its weight, so the weighted mean times the total weight is their plain sum.
/// </summary>
internal static class RoundSums
{
    /// <summary>Begins their names.</summary>
    public const string Prefix = "round_sums.";

    /// <summary>Prepares a party's trained vector for weighted averaging.</summary>
    public static void Divide(ParameterLayout? layout, Span<float> trained, double weight) => Scale(layout, trained, 1 / weight);

    /// <summary>Turns their part of the mean update into the sums.</summary>
    public static void Multiply(ParameterLayout? layout, Span<float> mean, double totalWeight) => Scale(layout, mean, totalWeight);

    public static void Clear(ParameterLayout? layout, Span<float> model)
    {
        foreach (var range in layout?.Sums ?? [])
        {
            model[range].Clear();
        }
    }

    private static void Scale(ParameterLayout? layout, Span<float> vector, double factor)
    {
        foreach (var range in layout?.Sums ?? [])
        {
            foreach (ref float value in vector[range])
            {
                value = (float)(value * factor);
            }
        }
    }
}
