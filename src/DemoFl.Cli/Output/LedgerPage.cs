using System.Globalization;
using System.Net;
using System.Text;
using DemoFl.Protocol;

namespace DemoFl.Cli.Output;

/// <summary>Renders a ledger as a self-contained HTML page: chain, excluded parties and epsilon spent.</summary>
internal static class LedgerPage
{
    /// <summary>Blocks per row of the chain diagram.</summary>
    private const int BlocksInALine = 50;

    /// <summary>Only this many of the latest blocks are drawn, since each is an SVG element.</summary>
    private const int MostDrawn = 2_000;

    /// <summary>Maximum number of bars. With pseudonyms, every gradient has its own name.</summary>
    private const int MostNames = 100;

    public static string Of(LedgerHistory history)
    {
        var (terms, blocks) = (history.Terms, history.Blocks);
        var page = new StringBuilder(PageHead.Of("A ledger")).Append(
            CultureInfo.InvariantCulture,
            $"<h1>{blocks.Count} blocks of {terms.Holders.Length} parties</h1>\n"
        );
        if (blocks.Count == 0)
        {
            return page.Append("</body>\n</html>\n").ToString();
        }

        page.Append(CultureInfo.InvariantCulture, $"<p>All blocks are verified. The last block's hash is {blocks[^1].Hash}.</p>\n");
        AddChain(page, history);
        page.Append("<h2>Excluded from the sum</h2>\n");
        AddBars(page, blocks.SelectMany(b => b.LeftOut), terms.HasPseudonyms ? [] : terms.Holders.Select(h => h.Name));
        page.Append("<h2>Blocks written</h2>\n");
        AddBars(page, blocks.Select(b => b.Writer), terms.Holders.Select(h => h.Name));
        if (blocks[^1].Spent is { } spent)
        {
            AddLine(
                page,
                "Epsilon spent",
                string.Create(CultureInfo.InvariantCulture, $"{NumberText.Trimmed(spent)} in total per example, summed over blocks"),
                [.. blocks.Select(b => b.Spent!.Value)]
            );
        }

        if (blocks[^1].Error is { } error)
        {
            string last = $"{NumberText.Percent(error)} at the last block";
            AddLine(page, "Held-out error", last, [.. blocks.Select(b => 100 * b.Error!.Value)]);
        }

        return page.Append("</body>\n</html>\n").ToString();
    }

    /// <summary>Draws a box per block in its writer's colour, with orphaned blocks of the same height below it.</summary>
    private static void AddChain(StringBuilder page, LedgerHistory history)
    {
        int first = Math.Max(0, history.Blocks.Count - MostDrawn),
            lines = (history.Blocks.Count - first + BlocksInALine - 1) / BlocksInALine;
        var forks = history.Forks.CountBy(f => f).ToDictionary();
        int below = forks.Values.DefaultIfEmpty(0).Max(),
            step = 12 * (2 + Math.Min(below, 3));
        string note =
            $"{(first > 0 ? $" The last {MostDrawn}." : "")}{(below > 0 ? $" Below the chain: {history.Forks.Count} orphaned blocks, which lost on proof of work or votes." : " No forks.")}";
        page.Append(
            CultureInfo.InvariantCulture,
            $"<h2>The chain</h2>\n<p>A colour for each writer.{note}</p>\n<svg style=\"height:auto\" viewBox=\"0 0 {12 * BlocksInALine} {lines * step}\" role=\"img\">\n"
        );
        string[] holders = [.. history.Terms.Holders.Select(h => h.Name)];
        for (int i = first; i < history.Blocks.Count; i++)
        {
            var (block, at) = (history.Blocks[i], i - first);
            int x = 12 * (at % BlocksInALine),
                y = step * (at / BlocksInALine),
                hue = 360 * Array.IndexOf(holders, block.Writer) / holders.Length;
            string title =
                $"block {i + 1} by {block.Writer}, {block.Vectors} vectors, excluded: {(block.LeftOut.Count == 0 ? "nobody" : string.Join(' ', block.LeftOut))}";
            page.Append(
                CultureInfo.InvariantCulture,
                $"<rect x=\"{x}\" y=\"{y}\" width=\"10\" height=\"10\" style=\"fill:hsl({hue} 55% 55%)\"><title>{Text(title)}</title></rect>\n"
            );
            for (int fork = 0; fork < Math.Min(forks.GetValueOrDefault(i + 1), 3); fork++)
            {
                page.Append(
                    CultureInfo.InvariantCulture,
                    $"<rect class=\"open\" x=\"{x + 2}\" y=\"{y + 12 + (fork * 10)}\" width=\"6\" height=\"8\"><title>orphaned block {i + 1}</title></rect>\n"
                );
            }
        }

        page.Append("</svg>\n");
    }

    private static void AddBars(StringBuilder page, IEnumerable<string> happened, IEnumerable<string> all)
    {
        var counts = all.ToDictionary(name => name, _ => 0, StringComparer.Ordinal);
        foreach (string name in happened)
        {
            counts[name] = counts.GetValueOrDefault(name) + 1;
        }

        double most = Math.Max(1, counts.Values.DefaultIfEmpty(0).Max());
        foreach (var (name, count) in counts.OrderByDescending(c => c.Value).ThenBy(c => c.Key, StringComparer.Ordinal).Take(MostNames))
        {
            page.Append(
                CultureInfo.InvariantCulture,
                $"<div class=\"level\"><span>{Text(name)}</span><i style=\"width:{100 * count / most:0.#}%\"></i><span>{count}</span></div>\n"
            );
        }

        page.Append(counts.Count > MostNames ? $"<p>And {counts.Count - MostNames} more.</p>\n" : "");
    }

    private static void AddLine(StringBuilder page, string title, string note, double[] values)
    {
        double highest = Math.Max(1e-9, values.Max());
        page.Append(
                CultureInfo.InvariantCulture,
                $"<h2>{Text(title)}</h2>\n<p>{Text(note)}</p>\n<svg viewBox=\"0 0 600 100\" preserveAspectRatio=\"none\" role=\"img\">\n<polyline fill=\"none\" stroke=\"var(--bar)\" stroke-width=\"2\" vector-effect=\"non-scaling-stroke\" points=\""
            )
            .AppendJoin(
                ' ',
                values.Select(
                    (v, i) =>
                        string.Create(
                            CultureInfo.InvariantCulture,
                            $"{600.0 * i / Math.Max(1, values.Length - 1):0.##},{99 - (98 * v / highest):0.##}"
                        )
                )
            )
            .Append(
                CultureInfo.InvariantCulture,
                $"\"/>\n</svg>\n<div class=\"ends\"><span>block 1</span><span>highest {NumberText.Trimmed(highest)}</span><span>block {values.Length}</span></div>\n"
            );
    }

    private static string Text(string text) => WebUtility.HtmlEncode(text);
}
