using DemoFl.Relay.Pages;
using DemoFl.Trees;

namespace DemoFl.Hosting;

/// <summary>Describes trees for the console, whose server does not know the model format.</summary>
internal static class TreeOutlines
{
    /// <summary>The tree with this zero-based index, or null.</summary>
    public static TreeOutline? Of(BoostedTrees model, int index) =>
        index < model.Trees.Length
            ? new TreeOutline(model.Trees.Length, model.Outputs, [.. model.Trees[index].Select(node => NodeOf(node, model.Inputs))])
            : null;

    private static OutlineNode NodeOf(TreeNode node, TreeInputs inputs) =>
        new(node.Split is { } split ? SplitText.Of(split, inputs) : null, node.Split is { IsMissingLeft: true }, node.Left, node.Value);
}
