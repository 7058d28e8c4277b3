using System.Net;

namespace DemoFl.Rounds.Reporting;

/// <summary>The shell of generated HTML pages: self-contained, without scripts, with light and dark themes.</summary>
internal static class PageHead
{
    private const string Policy = "default-src 'none'; style-src 'unsafe-inline'";

    private const string Style = """
        :root { color-scheme: light dark; --bar: light-dark(#2f6fb0, #7db1e8);
          --line: light-dark(#d8dce2, #3a3f47); --dim: light-dark(#5b6470, #a2abb6);
          --warning: light-dark(#a85400, #f4ab58); --warning-tint: light-dark(#fdf0df, #3a2a17); }
        body { font: 15px/1.45 system-ui, sans-serif; max-width: 76rem; margin: 2rem auto; padding: 0 1rem; }
        h1 { font-size: 1.5rem; } h2 { font-size: 1.15rem; margin: 2.2rem 0 .6rem; }
        h3 { font-size: 1rem; margin: 0; overflow-wrap: anywhere; }
        .columns { display: grid; grid-template-columns: repeat(auto-fill, minmax(20rem, 1fr)); gap: 1.2rem; }
        section { border: 1px solid var(--line); border-radius: 6px; padding: .8rem 1rem; }
        p { margin: .2rem 0; color: var(--dim); } svg { display: block; width: 100%; height: 7rem; margin-top: .5rem; }
        section rect { fill: var(--bar); } rect.open { opacity: .45; }
        figure { margin: 1rem 0 0; } svg.figure { height: auto; max-width: 50rem; }
        td { white-space: pre; } .scroll + p { margin-top: .8rem; }
        * + h1, footer { margin-top: 3.5rem; } header { font-size: 2rem; font-weight: 700; }
        .ends { display: flex; justify-content: space-between; color: var(--dim); font-size: .85rem; }
        .scroll { overflow-x: auto; } table { border-collapse: collapse; font-variant-numeric: tabular-nums; }
        table { border-block: 2px solid; } table > :first-child > :first-child > th { border-bottom: 1px solid; padding-block: .35rem; }
        th, td { padding: .15rem .8rem; text-align: right; } th { vertical-align: bottom; }
        th:first-child, td:first-child { text-align: left; padding-left: .2rem; } .text { text-align: left; }
        td.text.indented { padding-left: 1.5rem; } td::after { content: attr(data-padding); visibility: hidden; }
        .methods { max-width: 50rem; margin: 1rem 0; color: inherit; overflow-wrap: anywhere; }
        .formula { margin-top: -.7rem; font: .9rem/1.45 ui-monospace, monospace; overflow-wrap: anywhere; }
        .note { max-width: 50rem; font-size: .85rem; overflow-wrap: anywhere; }
        .warning { max-width: 48rem; margin: .6rem 0; padding: .6rem 1rem; color: inherit; overflow-wrap: anywhere;
          border-left: 4px solid var(--warning); background: var(--warning-tint); } .warning strong { color: var(--warning); }
        a[download], .downloads { font-size: .85rem; font-weight: 400; } a[download] { color: var(--bar); }
        a[download]:is(h2 *, a + *) { margin-left: .6rem; } h1 { overflow-wrap: anywhere; }
        @media print { a[download], .downloads { display: none; } h1, h2 { break-after: avoid; } }
        .level { display: grid; grid-template-columns: minmax(3rem, 30%) 1fr 4rem; gap: .6rem; align-items: center; margin-top: .3rem; }
        .level span:first-child { overflow-wrap: anywhere; }
        .level i { display: block; height: .8rem; background: var(--bar); border-radius: 2px; }
        .level span:last-child { text-align: right; }
        """;

    /// <summary>The contents of a page that has this head; null for any other text.</summary>
    public static string? BodyOf(string page) =>
        page.Split(["<body>", "</body>"], StringSplitOptions.None) is [var head, var body, _]
        && head.Contains(Policy, StringComparison.Ordinal)
            ? body
            : null;

    /// <summary>One page with the contents of several.</summary>
    public static string Join(string title, IEnumerable<string> bodies) =>
        Around(title, $"<header>{WebUtility.HtmlEncode(title)}</header>{string.Concat(bodies)}");

    /// <summary>A whole page. The title is text; the body is markup, in which the caller has escaped all text.</summary>
    public static string Around(string title, string body, string style = Style) =>
        $"""
            <!DOCTYPE html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta name="color-scheme" content="light dark">
            <meta http-equiv="Content-Security-Policy" content="{Policy}">
            <title>{WebUtility.HtmlEncode(title)}</title>
            <style>
            {style}
            </style>
            </head>
            <body>
            {body}</body>
            </html>

            """;
}
