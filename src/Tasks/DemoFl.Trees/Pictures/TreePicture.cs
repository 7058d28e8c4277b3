using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Text;
using DemoFl.Protocol;

namespace DemoFl.Trees;

/// <summary>Renders a tree as SVG. Feature and category names are escaped.</summary>
internal static class TreePicture
{
    private const int LeafWidth = 96,
        LevelHeight = 74,
        BoxHeight = 34,
        Margin = 12,
        Side = 30,
        LetterWidth = 7,
        MostLetters = 40;

    /// <summary>Draws a tree.</summary>
    /// <param name="model">The model.</param>
    /// <param name="tree">Zero-based tree index.</param>
    /// <exception cref="ArgumentOutOfRangeException">The model has no such tree.</exception>
    public static string Draw(BoostedTrees model, int tree)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)tree, (uint)model.Trees.Length, nameof(tree));
        var nodes = model.Trees[tree];
        var positions = new (double X, int Depth)[nodes.Length];
        int[] leaves = new int[nodes.Length];
        Place(nodes, 0, 0, 0, positions, leaves);
        int width = Math.Max(2, leaves[0]) * LeafWidth;
        int height = ((positions.Max(p => p.Depth) + 1) * LevelHeight) + Margin;
        var picture = new StringBuilder();
        picture.Append(
            CultureInfo.InvariantCulture,
            $"""
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="{-Side} 0 {width + (2 * Side)} {height}" width="{width
                + (2 * Side)}" height="{height}" role="img" font-family="system-ui, sans-serif" font-size="12">
            <title>Tree {tree + 1} of {model.Trees.Length}</title>
            <rect x="{-Side}" width="100%" height="100%" fill="#fff"/>

            """
        );
        for (int i = 0; i < nodes.Length; i++)
        {
            if (nodes[i].Split is { } split)
            {
                Line(picture, positions[i], positions[nodes[i].Left], "end", split.IsMissingLeft ? "yes or missing" : "yes");
                Line(picture, positions[i], positions[nodes[i].Left + 1], "start", split.IsMissingLeft ? "no" : "no or missing");
            }
        }

        for (int i = 0; i < nodes.Length; i++)
        {
            bool isLeaf = nodes[i].Split is null;
            Box(
                picture,
                positions[i],
                nodes[i].Split is { } split ? SplitText.Of(split, model.Inputs) : Signed(nodes[i].Value),
                leaves[i],
                isLeaf
            );
        }

        return picture.Append("</svg>\n").ToString();
    }

    /// <summary>Lays out leaves side by side and centres each parent above its children.</summary>
    private static void Place(
        ImmutableArray<TreeNode> nodes,
        int node,
        int depth,
        int left,
        (double X, int Depth)[] positions,
        int[] leaves
    )
    {
        if (nodes[node].Split is null)
        {
            positions[node] = ((left + 0.5) * LeafWidth, depth);
            leaves[node] = 1;
            return;
        }

        int one = nodes[node].Left,
            other = one + 1;
        Place(nodes, one, depth + 1, left, positions, leaves);
        Place(nodes, other, depth + 1, left + leaves[one], positions, leaves);
        positions[node] = ((positions[one].X + positions[other].X) / 2, depth);
        leaves[node] = leaves[one] + leaves[other];
    }

    private static void Line(StringBuilder picture, (double X, int Depth) from, (double X, int Depth) to, string anchor, string label)
    {
        int top = Margin + (from.Depth * LevelHeight) + BoxHeight,
            bottom = Margin + (to.Depth * LevelHeight);
        picture.Append(
            CultureInfo.InvariantCulture,
            $"""
            <path d="M{from.X:F1} {top}L{to.X:F1} {bottom}" stroke="#9aa3ad" fill="none"/>
            <text x="{((from.X + to.X) / 2) + (to.X < from.X ? -6 : 6):F1}" y="{(top + bottom + 8)
                / 2}" text-anchor="{anchor}" font-size="10" fill="#5b6570">{label}</text>

            """
        );
    }

    private static void Box(StringBuilder picture, (double X, int Depth) at, string text, int leaves, bool isLeaf)
    {
        // Limit the box to the width of its subtree.
        int letters = Math.Min(MostLetters, ((Math.Max(1, leaves) * LeafWidth) - 20) / LetterWidth);
        string shown = text.Length > letters ? $"{text[..(letters - 1)]}…" : text;
        int width = (shown.Length * LetterWidth) + 16,
            top = Margin + (at.Depth * LevelHeight);
        string safe = WebUtility.HtmlEncode(shown),
            whole = WebUtility.HtmlEncode(text);
        picture.Append(
            CultureInfo.InvariantCulture,
            $"""
            <g><title>{whole}</title><rect x="{at.X - (width / 2.0):F1}" y="{top}" width="{width}" height="{BoxHeight}" rx="{(
                isLeaf ? BoxHeight / 2 : 6
            )}" fill="{(isLeaf ? "#e4f3ea" : "#e8eefc")}" stroke="{(isLeaf ? "#3d8f5f" : "#3f63c4")}"/>
            <text x="{at.X:F1}" y="{top + 21}" text-anchor="middle" fill="#1c2329">{safe}</text></g>

            """
        );
    }

    private static string Signed(double value) => (value > 0 ? "+" : "") + NumberText.Trimmed(value, 3);
}
