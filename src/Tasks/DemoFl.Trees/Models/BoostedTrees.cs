using System.Collections.Immutable;
using DemoFl.Learning;
using DemoFl.Tables;

namespace DemoFl.Trees;

/// <summary>A gradient-boosted tree model with its schema. Immutable and thread-safe.</summary>
/// <param name="Task">The objective and schema.</param>
/// <param name="Base">Base score: a target value, a probability, or 0.5 for more than two classes.</param>
/// <param name="Trees">The trees in boosting order; with more than two classes, one per class and round.</param>
internal sealed record BoostedTrees(TableTask Task, float Base, ImmutableArray<ImmutableArray<TreeNode>> Trees) : ITableModel
{
    /// <summary>Maps rows to feature vectors.</summary>
    public TreeInputs Inputs { get; private init; } = new(Task.Schema);

    /// <summary>Margins per row: one per class for more than two classes, otherwise 1.</summary>
    public int Outputs { get; } = TreeLoss.OutputsOf(Task.Objective);

    /// <summary>Predicts class probabilities, or the regression value.</summary>
    public float[] Predict(ReadOnlySpan<float> row)
    {
        float[] margins = new float[Outputs];
        Array.Fill(margins, TreeLoss.BaseMargin(Task.Objective, Base));
        for (int tree = 0; tree < Trees.Length; tree++)
        {
            margins[tree % Outputs] += LeafOf(Trees[tree], row).Value;
        }

        return TreeLoss.Predict(Task.Objective, margins);
    }

    /// <inheritdoc/>
    public IEnumerable<TableAnswer> Answer(SchemaRows rows, CancellationToken cancellation = default) =>
        UnusableCells.Guard(rows, AnswerAll(rows, cancellation));

    private IEnumerable<TableAnswer> AnswerAll(SchemaRows rows, CancellationToken cancellation)
    {
        var schema = Task.Schema;
        var values = new float[Inputs.Features.Length];
        while (rows.Read())
        {
            cancellation.ThrowIfCancellationRequested();
            Inputs.Write(rows, values);
            yield return new TableAnswer(
                rows.Line,
                schema.Identifier is { } identifier ? rows.TextOf(identifier) : null,
                rows[schema.Target!.Value],
                Predict(values)
            );
        }
    }

    /// <summary>Predicts rows whose values are by schema field.</summary>
    internal IEnumerable<ReadOnlyMemory<float>> Predict(IEnumerable<double[]> rows, CancellationToken cancellation)
    {
        float[] values = new float[Inputs.Features.Length];
        foreach (double[] row in rows)
        {
            cancellation.ThrowIfCancellationRequested();
            Inputs.Write(row, values);
            yield return Predict(values);
        }
    }

    /// <summary>The same trees on features from which these values are subtracted; empty for none.</summary>
    internal BoostedTrees WithOrigins(ImmutableArray<double> origins) => this with { Inputs = new(Task.Schema) { Origins = origins } };

    private static TreeNode LeafOf(ImmutableArray<TreeNode> tree, ReadOnlySpan<float> row)
    {
        var node = tree[0];
        while (node.Split is { } split)
        {
            float value = row[split.Feature];
            bool isLeft = float.IsNaN(value) ? split.IsMissingLeft : split.IsLeft(value);
            node = tree[isLeft ? node.Left : node.Left + 1];
        }

        return node;
    }
}
