using System.Collections.Immutable;
using System.Globalization;
using DemoFl.Learning;

namespace DemoFl.Trees;

/// <summary>Reads models written by <see cref="XgboostFile"/>, also after a round trip through XGBoost.</summary>
internal static class XgboostReader
{
    /// <exception cref="InvalidDataException">The file is not a tree model, or the model has no schema.</exception>
    public static BoostedTrees Read(ReadOnlySpan<byte> file)
    {
        var document = ModelDocument.Parse(file);
        try
        {
            var learner = Member(document, "learner");
            if (!Member(learner, "attributes").TryGetValue(XgboostFile.TableAttribute, out object? task))
            {
                throw new InvalidDataException(
                    "The model does not say which columns it was trained on: it was not made by demofl. Load it with XGBoost."
                );
            }

            var model = Member(Member(learner, "gradient_booster"), "model");
            string[] scores = ((string)Member(learner, "learner_model_param")["base_score"]).Trim('[', ']').Split(',');
            var tableTask = TableTask.Parse(EarlierTrees.TaskTextIn((string)task));
            float[] baseScores = Array.ConvertAll(scores, score => float.Parse(score, NumberStyles.Float, CultureInfo.InvariantCulture));
            var treeObjects = (object[])model["trees"];
            var nodes = Array.ConvertAll(treeObjects, tree => TreeOf((Dictionary<string, object>)tree));
            var trees = ModelOf(tableTask, baseScores, nodes);
            return Member(learner, "attributes").TryGetValue(XgboostFile.OriginsAttribute, out object? origins)
                ? trees.WithOrigins(OriginsIn((string)origins, trees.Inputs.Features.Length))
                : trees;
        }
        catch (Exception e)
            when (e is KeyNotFoundException or InvalidCastException or FormatException or IndexOutOfRangeException or OverflowException)
        {
            throw new InvalidDataException("The XGBoost model has a missing or malformed field.", e);
        }
    }

    /// <summary>XGBoost 3.1 stores a base score per class. Any difference between them is added to each class's first tree.</summary>
    private static BoostedTrees ModelOf(TableTask task, float[] scores, ImmutableArray<TreeNode>[] trees)
    {
        int outputs = TreeLoss.OutputsOf(task.Objective);
        if (scores.Length != 1 && scores.Length != outputs)
        {
            throw new InvalidDataException($"The model has {scores.Length} base scores for {outputs} outputs. Export it again.");
        }

        foreach (var (output, score) in scores.Index().Where(s => s.Item != scores[0]))
        {
            trees[output] = [.. trees[output].Select(node => node with { Value = node.Value + (score - scores[0]) })];
        }

        return new BoostedTrees(task, scores[0], [.. trees]);
    }

    private static ImmutableArray<double> OriginsIn(string text, int features)
    {
        ImmutableArray<double> origins = [.. text.Split(',').Select(origin => double.Parse(origin, CultureInfo.InvariantCulture))];
        return origins.Length == features && origins.All(double.IsFinite) ? origins : throw new FormatException();
    }

    private static Dictionary<string, object> Member(Dictionary<string, object> of, string name) => (Dictionary<string, object>)of[name];

    private static ImmutableArray<TreeNode> TreeOf(Dictionary<string, object> tree)
    {
        double[] left = Numbers("left_children"),
            right = Numbers("right_children"),
            conditions = Numbers("split_conditions"),
            features = Numbers("split_indices"),
            missingLeft = Numbers("default_left"),
            gains = Numbers("loss_changes"),
            covers = Numbers("sum_hessian"),
            weights = Numbers("base_weights"),
            types = Numbers("split_type"),
            categories = Numbers("categories"),
            segments = Numbers("categories_segments"),
            sizes = Numbers("categories_sizes");
        int[] categorical = [.. Numbers("categories_nodes").Select(n => (int)n)];
        return [.. Enumerable.Range(0, left.Length).Select(NodeAt)];

        TreeNode NodeAt(int node)
        {
            bool isLeaf = left[node] < 0;
            double value = isLeaf ? conditions[node] : weights[node];
            return new TreeNode((float)value, (float)covers[node]) { Left = LeftOf(node), Split = isLeaf ? null : SplitOf(node) };
        }

        int LeftOf(int node)
        {
            if (left[node] < 0)
            {
                return 0;
            }

            if (right[node] == left[node] + 1 && left[node] > node && right[node] < left.Length)
            {
                return (int)left[node];
            }

            throw new InvalidDataException("The model's tree nodes are not in the order that demofl writes. Load it with XGBoost.");
        }

        double[] Numbers(string name) => tree[name] as double[] ?? [];

        TreeSplit SplitOf(int node)
        {
            var split = new TreeSplit((int)features[node], missingLeft[node] != 0, (float)gains[node]);
            if (types[node] != 1)
            {
                return split with { Threshold = (float)conditions[node] };
            }

            int at = Array.IndexOf(categorical, node);
            var goRight = categories.Skip((int)segments[at]).Take((int)sizes[at]);
            return split with { Right = [.. goRight.Select(level => (int)level)] };
        }
    }
}
