using System.Globalization;
using System.Net;
using DemoFl.Protocol;

namespace DemoFl.Cli.Output;

/// <summary>Renders a ledger as a self-contained HTML page without scripts, using the console's style sheet.</summary>
/// <param name="history">The ledger.</param>
/// <param name="verified">The time of its verification.</param>
internal sealed class LedgerPage(LedgerHistory history, DateTimeOffset verified)
{
    /// <summary>Bounds the page's size: only the latest blocks are drawn.</summary>
    private const int MaxCells = 20_000;

    private const int MaxRejected = 200;

    private const string Style = """
        main { display: grid; gap: 1.25rem; grid-template-columns: minmax(0, 1fr); padding-bottom: 3rem; }
        @media (min-width: 60rem) { main { grid-template-columns: minmax(0, 7fr) minmax(0, 5fr); } .now, .wide { grid-column: 1 / -1; } }
        .now { padding-bottom: 0; overflow-wrap: anywhere; } .scroll { max-height: 40rem; } tbody th, .tally td { white-space: nowrap; }
        .tally :is(th, td):nth-child(n + 3) { text-align: right; font-variant-numeric: tabular-nums; }
        .legend { display: flex; flex-wrap: wrap; gap: .25rem 1.25rem; margin-top: .75rem; font-size: .875rem; }
        .legend i { display: inline-block; width: 1.3rem; margin-right: .4rem; border-radius: 4px; font-style: normal; text-align: center; }
        .chain { width: auto; border-collapse: separate; border-spacing: 2px; }
        .chain :is(th, td) { min-width: 1.7rem; padding: .1rem 0; border: 0; border-radius: 4px; text-align: center; }
        .chain thead th { font-size: .7rem; font-weight: 400; }
        .chain th:first-child { position: sticky; left: 0; padding-right: .75rem; background: var(--card); text-align: left; }
        .used { background: var(--in-tint); box-shadow: inset 0 0 0 1px var(--line); } .other { background: var(--ground); }
        .excluded { background: var(--late-tint); box-shadow: inset 0 0 0 2px var(--late); }
        .omitted { outline: 2px dashed var(--rest); outline-offset: -2px; } .wrote { color: var(--lead); } .rejected { color: var(--lost); }
        .plot { display: grid; grid-template-columns: auto minmax(0, 1fr); gap: .25rem .5rem; margin-top: 1rem; font-size: .8rem; }
        .plot p { display: flex; justify-content: space-between; color: var(--soft); } .plot p:last-child { grid-column: 2; }
        .plot p:first-child { flex-direction: column; text-align: right; margin: -.6rem 0; }
        .plot svg { height: 10rem; overflow: visible; } .plot svg * { fill: none; vector-effect: non-scaling-stroke; }
        .plot path { stroke: var(--line); } polyline { stroke: var(--lead); stroke-width: 2.5; stroke-linecap: round; }
        """;

    private const string Wrote = "<b class=\"wrote\">●</b>",
        Invalid = "<b class=\"rejected\">✕</b>";

    private readonly HashSet<(long, string)> _rejected = [.. history.Rejected.Select(r => (r.Height, r.Writer))];

    /// <summary>A page outlives the files that it describes, so it says which they were, and when.</summary>
    private string Origin =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"<p>Checked on {verified.UtcDateTime:yyyy-MM-dd 'at' HH:mm} UTC, in <code>{Text(history.Audit.Folder)}</code></p>"
        );

    public string Render()
    {
        using var console = new StreamReader(typeof(Relay.Pages.ConsoleFiles).Assembly.GetManifestResourceStream("console/console.css")!);
        string body = history.Problem is { } problem ? BodyOfInvalid(problem) : BodyOfValid();
        return PageHead.Around("DemoFl ledger", body, console.ReadToEnd() + Style);
    }

    private string BodyOfInvalid(string problem)
    {
        string valid = history.Blocks is [.., var last] ? $"The blocks up to {last.Height} are valid." : "No block is known to be valid.";
        return $"""
            <header>
            <p class="brand">DemoFl ledger</p>
            </header>
            <main>
            <section class="now">
            <h1>The ledger fails verification</h1>
            <p id="detail">{Text(problem)} {valid}</p>
            {Origin}
            </section>
            </main>

            """;
    }

    private string BodyOfValid()
    {
        var terms = history.Terms;
        var last = history.Audit.Last!;
        string badge = last.Spent is null ? "<p id=\"privacy\" class=\"badge\">No noise: every party sees exact gradients</p>" : "";
        string findings = Text(string.Join(' ', history.Audit.Findings));
        string cards = last.Height > 0 ? Chain() + Tally() + Rejected() + Curves() : Rejected();
        string header = $"""
            <header>
            <p class="brand">DemoFl ledger</p>
            <p id="facts">model {terms.ModelSpec} · rule {terms.Rule} · writers {terms.Writers}</p>
            </header>
            """;
        return $"""
            {header}
            <main>
            <section class="now">
            {badge}
            <h1>{history.Audit.Headline}</h1>
            <p id="detail">{findings}</p>
            <p>Last hash: <code>{last.Last}</code></p>
            {Origin}
            </section>
            {cards}
            </main>

            """;
    }

    /// <summary>A row per party and a column per block.</summary>
    private string Chain()
    {
        var terms = history.Terms;
        var blocks = history.Blocks.TakeLast(MaxCells / terms.Holders.Length).ToArray();
        var forks = history.Forks.ToLookup(height => height);
        string rows = Join(terms.Holders.Index(), party => Row(party.Item.Name, CellsOf(party.Index)));
        if (terms.HasPseudonyms)
        {
            rows += Counts("gradients", block => block.Vectors);
            rows += Counts("excluded", block => block.LeftOut.Count);
        }

        if (forks.Count > 0)
        {
            rows += Counts("orphaned blocks", block => forks[block.Height].Count());
        }

        string legend = string.Concat(Legend());
        return Card(
            "The chain",
            $"Blocks {blocks[0].Height} to {blocks[^1].Height}, one per column. Orphaned by forks: {history.Forks.Count}.",
            $"<ul class=\"legend\">{legend}</ul>\n{Table("chain", ["block", .. blocks.Select(b => $"{b.Height}")], rows)}",
            "wide"
        );

        string CellsOf(int party) => Join(blocks, block => Cell(block, party));
        string Counts(string name, Func<LedgerHistory.Step, int> count) => Row(name, Join(blocks, b => $"<td>{count(b)}</td>"));
    }

    private IEnumerable<string> Legend()
    {
        yield return Key("", Wrote, "wrote the block");
        yield return Key("", Invalid, "proposed an invalid block");
        if (history.Terms.HasPseudonyms)
        {
            yield return Key("other", "&nbsp;", "gradient hidden by a pseudonym");
            yield break;
        }

        yield return Key("used", "&nbsp;", "gradient aggregated");
        yield return Key("excluded", "&nbsp;", "excluded by the aggregation rule");
        yield return Key("omitted", "&nbsp;", "omitted: late, offline or censored");
        if (!history.Terms.ComputingNodes.IsEmpty)
        {
            yield return Key("other", "&nbsp;", "computing node, no data");
        }

        static string Key(string kind, string mark, string meaning) => $"<li><i class=\"{kind}\">{mark}</i>{meaning}</li>";
    }

    private string Cell(LedgerHistory.Step block, int party)
    {
        string name = history.Terms.Holders[party].Name;
        string marks = block.Writer == party ? Wrote : "";
        marks += _rejected.Contains((block.Height, name)) ? Invalid : "";
        if (history.Terms.HasPseudonyms || !history.Terms.HasData(party))
        {
            return $"<td class=\"other\">{marks}</td>";
        }

        string kind;
        if (block.Omitted.Contains(party))
        {
            kind = "omitted";
        }
        else if (block.LeftOut.Contains(name))
        {
            kind = "excluded";
        }
        else
        {
            kind = "used";
        }

        return $"<td class=\"{kind}\" title=\"{kind}\">{marks}</td>";
    }

    private string Tally() =>
        Card(
            "Tally",
            FormattableString.Invariant($"A block earns its writer {history.Terms.Reward}, shared as a cost among its data holders."),
            Table("tally", LedgerSummary.TallyHeader, Join(LedgerSummary.TallyRows(history.Audit), TextRow))
        );

    private string Rejected()
    {
        int count = history.Rejected.Count;
        string rows = Join(history.Rejected.TakeLast(MaxRejected), r => TextRow([r.Writer, $"{r.Height}", r.Objection]));
        return Card(
            "Rejected blocks",
            $"Invalid proposals in this party's own log: {count}.{(count > MaxRejected ? $" The last {MaxRejected} are listed." : "")}",
            count == 0 ? "" : Table("", ["writer", "block", "reason"], rows)
        );
    }

    private string Curves()
    {
        const string Rows = "at the last block. Any training rows in --data make this error look too low.";
        double[] errors = [.. history.Blocks.Select(b => b.Error).OfType<double>()],
            spent = [.. history.Blocks.Select(b => history.Terms.SpentAfter(b.Height)).OfType<double>()];
        return Curve("Error on --data", Rows, errors, error => NumberText.Percent(error))
            + Curve("Epsilon spent", "in total per example, summed over the blocks.", spent, epsilon => NumberText.Trimmed(epsilon));
    }

    private static string Curve(string title, string meaning, double[] values, Func<double, string> format)
    {
        if (values is [])
        {
            return "";
        }

        double top = values.Max() > 0 ? values.Max() : 1;
        double[] drawn = values is [var only] ? [only, only] : values;
        string points = Join(drawn.Index(), p => string.Create(CultureInfo.InvariantCulture, $"{p.Index},{1 - (p.Item / top):0.####} "));
        int width = drawn.Length - 1;
        string plot = $"""
            <div class="plot">
            <p><span>{format(top)}</span><span>{format(top / 2)}</span><span>0</span></p>
            <svg viewBox="0 0 {width} 1" preserveAspectRatio="none" role="img" aria-label="{title} by block">
            <path d="M0 0H{width}M0 .5H{width}M0 1H{width}"/><polyline points="{points}"/>
            </svg>
            <p><span>block 1</span><span>block {values.Length}</span></p>
            </div>
            """;
        return Card(title, $"{format(values[^1])} {meaning}", plot);
    }

    private static string Card(string title, string about, string body, string kind = "") =>
        $"<section class=\"card {kind}\">\n<h2>{title}</h2>\n<p class=\"about\">{Text(about)}</p>\n{body}\n</section>\n";

    private static string Table(string kind, string[] header, string rows) =>
        $"<div class=\"scroll\" tabindex=\"0\"><table class=\"{kind}\">\n<thead><tr>{Join(header, h => $"<th>{h}</th>")}</tr></thead>\n"
        + $"<tbody>\n{rows}</tbody></table></div>";

    private static string TextRow(string[] cells) => Row(cells[0], Join(cells.Skip(1), cell => $"<td>{Text(cell)}</td>"));

    private static string Row(string name, string cells) => $"<tr><th>{Text(name)}</th>{cells}</tr>\n";

    private static string Join<T>(IEnumerable<T> items, Func<T, string> markup) => string.Concat(items.Select(markup));

    private static string Text(string text) => WebUtility.HtmlEncode(text);
}
