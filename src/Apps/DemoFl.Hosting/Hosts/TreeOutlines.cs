using DemoFl.Relay.Pages;
using DemoFl.Trees;

namespace DemoFl.Hosting;

/// <summary>Describes trees for the console, whose server does not know the model format.</summary>
internal static class TreeOutlines
{
    /// <summary>The tree with this zero-based index, or null.</summary>
    public static TreeOutline? Of(BoostedTrees model, int index)
    {
        if (index >= model.Trees.Length)
        {
            return null;
        }

        var nodes = model.Trees[index].Select(node => NodeOf(node, model.Inputs));
        return new TreeOutline(model.Trees.Length, model.Outputs, [.. nodes]);
    }

    private static OutlineNode NodeOf(TreeNode node, TreeInputs inputs)
    {
        string? condition = node.Split is { } split ? SplitText.Of(split, inputs) : null;
        bool isMissingLeft = node.Split is { IsMissingLeft: true };
        return new OutlineNode(condition, isMissingLeft, node.Left, node.Value);
    }
}
