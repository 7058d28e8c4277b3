using System.Collections.Immutable;
using System.Globalization;
using DemoFl.Learning;

namespace DemoFl.Trees;

/// <summary>
/// Writes models for XGBoost 1.7 and later, as JSON or UBJSON (<c>.ubj</c>). The objective and schema are stored in the model's attributes.
/// </summary>
internal static class XgboostFile
{
    /// <summary>The attribute that holds <see cref="TableTask.Text"/>.</summary>
    internal const string TableAttribute = "demofl_table";

    /// <summary>The attribute that holds <see cref="TreeInputs.Origins"/>, separated by commas; absent if all are zero.</summary>
    internal const string OriginsAttribute = "demofl_origins";

    /// <summary>XGBoost's parent index for a root node.</summary>
    private const int NoParent = int.MaxValue;

    /// <summary>Writes a model.</summary>
    /// <param name="model">The model.</param>
    /// <param name="stream">The destination.</param>
    /// <param name="isBinary">True for UBJSON, false for JSON.</param>
    public static void Write(BoostedTrees model, Stream stream, bool isBinary)
    {
        if (isBinary)
        {
            Write(model, new UbjModelWriter(stream));
            return;
        }

        using var json = new JsonModelWriter(stream);
        Write(model, json);
    }

    /// <summary>Whether the file extension selects UBJSON.</summary>
    public static bool IsBinary(string path) => path.EndsWith(".ubj", StringComparison.OrdinalIgnoreCase);

    /// <summary>Replaces the characters that XGBoost's Python package rejects in feature names.</summary>
    private static string NameOf(string name) => name.Replace('[', '(').Replace(']', ')').Replace('<', '(');

    private static void Write(BoostedTrees model, IModelWriter to)
    {
        var features = model.Inputs.Features;
        to.BeginObject();
        to.Name("learner");
        to.BeginObject();
        to.Name("attributes");
        to.BeginObject();
        if (model.Inputs.Origins.Any(origin => origin != 0))
        {
            Text(to, OriginsAttribute, string.Join(',', model.Inputs.Origins.Select(x => x.ToString("R", CultureInfo.InvariantCulture))));
        }

        Text(to, TableAttribute, model.Task.Text);
        to.EndObject();
        Texts(to, "feature_names", features.Select(f => NameOf(f.Name)));
        Texts(to, "feature_types", features.Select(f => f.HasLevels ? "c" : "float"));
        to.Name("gradient_booster");
        to.BeginObject();
        to.Name("model");
        to.BeginObject();
        to.Name("gbtree_model_param");
        to.BeginObject();
        Text(to, "num_parallel_tree", "1");
        Text(to, "num_trees", $"{model.Trees.Length}");
        Text(to, "size_leaf_vector", "0");
        to.EndObject();
        to.Name("tree_info");
        to.BeginArray(model.Trees.Length);
        for (int tree = 0; tree < model.Trees.Length; tree++)
        {
            to.Integer(tree % model.Outputs);
        }

        to.EndArray();
        to.Name("trees");
        to.BeginArray(model.Trees.Length);
        foreach (var (id, tree) in model.Trees.Index())
        {
            Write(to, id, tree, features);
        }

        to.EndArray();
        to.EndObject();
        Text(to, "name", "gbtree");
        to.EndObject();
        to.Name("learner_model_param");
        to.BeginObject();
        Text(to, "base_score", ((double)model.Base).ToString("0.########E-0", CultureInfo.InvariantCulture));
        Text(to, "boost_from_average", "1");
        Text(to, "num_class", $"{(model.Outputs > 1 ? model.Outputs : 0)}");
        Text(to, "num_feature", $"{features.Length}");
        Text(to, "num_target", "1");
        to.EndObject();
        WriteObjective(to, model);
        to.EndObject();
        to.Name("version");
        to.BeginArray(3);
        to.Integer(1);
        to.Integer(7);
        to.Integer(4);
        to.EndArray();
        to.EndObject();
    }

    private static void WriteObjective(IModelWriter to, BoostedTrees model)
    {
        var (name, parameters, key, value) = model.Task.Objective switch
        {
            { Outputs: 2 } => ("binary:logistic", "reg_loss_param", "scale_pos_weight", "1"),
            { Loss: LossKind.Softmax } => ("multi:softprob", "softmax_multiclass_param", "num_class", $"{model.Outputs}"),
            { Loss: LossKind.Poisson } => ("count:poisson", "poisson_regression_param", "max_delta_step", "0.7"),
            _ => ("reg:squarederror", "reg_loss_param", "scale_pos_weight", "1"),
        };
        to.Name("objective");
        to.BeginObject();
        Text(to, "name", name);
        to.Name(parameters);
        to.BeginObject();
        Text(to, key, value);
        to.EndObject();
        to.EndObject();
    }

    private static bool IsCategorical(TreeNode node) => node.Split is { Right.IsEmpty: false };

    private static void Write(IModelWriter to, int id, ImmutableArray<TreeNode> tree, ImmutableArray<TreeFeature> features)
    {
        int[] parents = [.. Enumerable.Repeat(NoParent, tree.Length)];
        foreach (var (index, node) in tree.Index().Where(n => n.Item.Split is not null))
        {
            parents[node.Left] = index;
            parents[node.Left + 1] = index;
        }

        // Categorical splits. Their category lists are concatenated.
        int[] categorical = [.. Enumerable.Range(0, tree.Length).Where(index => IsCategorical(tree[index]))];
        long[] sizes = [.. categorical.Select(index => (long)tree[index].Split!.Right.Length)];
        to.BeginObject();
        Values(to, "base_weights", to.Floats, tree, node => node.Value);
        to.Name("categories");
        to.Integers([.. categorical.SelectMany(index => tree[index].Split!.Right)]);
        to.Name("categories_nodes");
        to.Integers(categorical);
        to.Name("categories_segments");
        to.Longs([.. sizes.Select((_, i) => sizes.Take(i).Sum())]);
        to.Name("categories_sizes");
        to.Longs(sizes);
        Values(to, "default_left", to.Bytes, tree, node => (byte)(node.Split is { IsMissingLeft: true } ? 1 : 0));
        to.Name("id");
        to.Integer(id);
        Values(to, "left_children", to.Integers, tree, node => node.Split is null ? -1 : node.Left);
        Values(to, "loss_changes", to.Floats, tree, node => node.Split?.Gain ?? 0);
        to.Name("parents");
        to.Integers(parents);
        Values(to, "right_children", to.Integers, tree, node => node.Split is null ? -1 : node.Left + 1);
        Values(to, "split_conditions", to.Floats, tree, node => node.Split?.Threshold ?? node.Value);
        Values(to, "split_indices", to.Integers, tree, node => node.Split?.Feature ?? 0);
        Values(to, "split_type", to.Bytes, tree, node => (byte)(IsCategorical(node) ? 1 : 0));
        Values(to, "sum_hessian", to.Floats, tree, node => node.Cover);
        to.Name("tree_param");
        to.BeginObject();
        Text(to, "num_deleted", "0");
        Text(to, "num_feature", $"{features.Length}");
        Text(to, "num_nodes", $"{tree.Length}");
        Text(to, "size_leaf_vector", "0");
        to.EndObject();
        to.EndObject();
    }

    private static void Values<T>(
        IModelWriter to,
        string name,
        Action<IReadOnlyCollection<T>> write,
        ImmutableArray<TreeNode> tree,
        Func<TreeNode, T> value
    )
    {
        to.Name(name);
        write([.. tree.Select(value)]);
    }

    private static void Texts(IModelWriter to, string name, IEnumerable<string> texts)
    {
        string[] all = [.. texts];
        to.Name(name);
        to.BeginArray(all.Length);
        Array.ForEach(all, to.Text);
        to.EndArray();
    }

    private static void Text(IModelWriter to, string name, string value)
    {
        to.Name(name);
        to.Text(value);
    }
}
