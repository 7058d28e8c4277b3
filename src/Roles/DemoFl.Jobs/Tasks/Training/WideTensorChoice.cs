using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Jobs;

/// <summary>Chooses the tensors to send in 64 bits: those with a value per feature, whose values can differ widely in scale.</summary>
internal static class WideTensorChoice
{
    /// <summary>The budget is 1 % of the upload, at twice the bytes per value, and at least 32 KiB.</summary>
    private const int ParametersPerValue = 200,
        MinValues = 4_096;

    /// <summary>Variances first, which have the widest range; then the smallest tensors, while the budget lasts.</summary>
    public static WideTensors Of(ParameterLayout layout)
    {
        int budget = Math.Clamp(layout.Length / ParametersPerValue, MinValues, WideTensors.MaxValues);
        var perFeature = layout.Tensors.Index().Where(tensor => tensor.Item.Dimensions.Count(size => size > 1) == 1);
        var variancesFirst = perFeature.OrderByDescending(tensor => tensor.Item.Name.Contains("var", StringComparison.OrdinalIgnoreCase));
        var candidates = variancesFirst.ThenBy(tensor => tensor.Item.Length);
        var chosen = new List<int>();
        int values = 0;
        foreach (var (index, tensor) in candidates)
        {
            if (tensor.Length <= budget - values)
            {
                chosen.Add(index);
                values += tensor.Length;
            }
        }

        return new WideTensors(new(chosen), values);
    }
}
