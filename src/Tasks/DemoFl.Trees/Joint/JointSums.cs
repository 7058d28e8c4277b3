using DemoFl.Sharing.Replicated;

namespace DemoFl.Trees;

/// <summary>One leader's secret shares of the histograms of several nodes.</summary>
/// <param name="Gradients">Gradient sums, node by node.</param>
/// <param name="Hessians">Hessian sums.</param>
/// <param name="Rows">Row counts.</param>
internal sealed record JointSums(SharedNumbers Gradients, SharedNumbers Hessians, SharedNumbers Rows)
{
    public static JointSums operator -(JointSums a, JointSums b) =>
        new(a.Gradients - b.Gradients, a.Hessians - b.Hessians, a.Rows - b.Rows);

    /// <summary>The sums at one index.</summary>
    public JointSums At(int index) => new(Gradients.At([index]), Hessians.At([index]), Rows.At([index]));

    /// <summary>Applies a linear map to all three, locally on the shares.</summary>
    public JointSums Each(Func<Int192[], Int192[]> linear)
    {
        return new JointSums(Of(Gradients), Of(Hessians), Of(Rows));

        SharedNumbers Of(SharedNumbers numbers) => new(linear(numbers.Own), linear(numbers.Next));
    }
}
