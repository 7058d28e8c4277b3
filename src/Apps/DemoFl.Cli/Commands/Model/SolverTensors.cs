using DemoFl.Learning;

namespace DemoFl.Cli.Commands;

/// <summary>The pooled sums that the Python package's solver for convex estimators keeps beside the model.</summary>
internal static class SolverTensors
{
    public const string Keep = "keep";
    public const string Omit = "omit";

    private static readonly string[] Names = ["solver.moments", "solver.squares", "solver.totals", "solver.vectors", "solver.curvature"];

    public static bool AreIn(Checkpoint checkpoint) => Names.All(name => checkpoint.Layout.Tensors.Any(tensor => tensor.Name == name));

    public static Checkpoint RemoveFrom(Checkpoint checkpoint)
    {
        var tensors = new List<TensorShape>();
        var values = new List<float>();
        foreach (var (index, tensor) in checkpoint.Layout.Tensors.Index())
        {
            if (!Names.Contains(tensor.Name))
            {
                tensors.Add(tensor);
                values.AddRange(checkpoint.Values.AsSpan(checkpoint.Layout.OffsetOf(index), tensor.Length));
            }
        }

        return checkpoint with
        {
            Layout = new ParameterLayout(tensors),
            Values = [.. values],
        };
    }
}
