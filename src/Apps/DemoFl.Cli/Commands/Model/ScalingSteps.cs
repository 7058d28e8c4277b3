using System.Globalization;
using DemoFl.Learning;

namespace DemoFl.Cli.Commands;

/// <summary>The scaling that another tool must apply around a model's layers, as NumPy statements over the tensors w.</summary>
internal static class ScalingSteps
{
    public static IEnumerable<string> Of(Checkpoint checkpoint)
    {
        var task = checkpoint.Metadata.TryGetValue(TableTask.Fact, out string? text) ? TableTask.Parse(text) : null;
        if (task?.Scales is { } scales)
        {
            // These constants are in the metadata, which an export omits.
            yield return $"x = (x - [{Numbers(scales.Means)}]) * [{Numbers(scales.Factors)}]";
        }

        if (task is { HasFixedScales: true })
        {
            yield return "# A feature with a center and a scale in the schema enters x as (value - center) / scale.";
        }

        if (checkpoint.Layout.Tensors.Any(tensor => tensor.Name == "scaling.magnitude"))
        {
            yield return "s = w['scaling.magnitude'] * np.sqrt(w['scaling.variance'].clip(0) + 1e-10)";
            yield return "x = (x - w['scaling.mean']) / np.where(s > 0, s, np.inf)";
        }

        if (checkpoint.Layout.Tensors.Any(tensor => tensor.Name == "preparation.center"))
        {
            yield return "x = (np.where(np.isnan(x), w['preparation.fill'], x) - w['preparation.center']) * w['preparation.scale']";
            if (task is { Objective.IsRegression: true })
            {
                yield return task.Objective.Loss == LossKind.Poisson
                    ? "y = np.exp(output)"
                    : "y = output * w['preparation.target'][1] + w['preparation.target'][0]";
            }
        }
    }

    private static string Numbers(double[] values) => string.Join(", ", values.Select(v => v.ToString("R", CultureInfo.InvariantCulture)));
}
