using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Consent;

namespace DemoFl.Cli.Commands;

/// <summary>Prints requests for their owner.</summary>
internal static class RequestOutput
{
    private const int Width = 88;

    /// <summary>Prints requests as JSON, or else in full or by their headings.</summary>
    public static void Write(
        ParseResult parsed,
        Option<bool> json,
        ShownRequest[] requests,
        Func<ShownRequest, bool> inFull,
        string? last
    ) => Facts.Write(parsed, json, new JsonObject { ["requests"] = new JsonArray([.. requests.Select(ToJson)]) }, output =>
        {
            foreach (var shown in requests.Where(shown => !inFull(shown)))
            {
                output.WriteLine($"{shown.Heading} ({shown.Ask.Id})");
                WriteOutcomes(output, shown);
            }

            foreach (var shown in requests.Where(inFull))
            {
                Write(output, shown);
            }

            output.Write(last is null ? "" : last + Environment.NewLine);
        });

    private static void Write(TextWriter output, ShownRequest shown)
    {
        var text = shown.Difference ?? shown.Text;
        output.WriteLine(shown.Heading);
        Array.ForEach(text.Summary, line => WriteLabelled(output, line.Label, line.Text));
        output.WriteLine();
        foreach (var section in text.Details)
        {
            output.WriteLine($"  {section.Heading}:");
            Array.ForEach(section.Lines, line => output.WriteLine($"    - {line}"));
        }

        foreach (var section in shown.Code)
        {
            output.WriteLine($"  {section.Heading}");
            Array.ForEach(section.Lines, line => WriteCode(output, line));
        }

        WriteLabelled(output, "ID", shown.Ask.Id);
        WriteOutcomes(output, shown);
        output.WriteLine();
    }

    /// <summary>Wraps a long line. If the terminal did, the rest could pass for a line of its own, such as a comment.</summary>
    private static void WriteCode(TextWriter output, string line)
    {
        const int Margin = 9;
        const int Columns = 68;
        var pieces = line[Margin..].Replace("\t", "    ", StringComparison.Ordinal).Chunk(Columns).Select(piece => new string(piece));
        output.WriteLine($"  {line[..Margin]}{string.Join($"{output.NewLine}  {line[0]}      > ", pieces)}");
    }

    private static void WriteOutcomes(TextWriter output, ShownRequest shown)
    {
        Array.ForEach(shown.Outcomes, outcome => output.WriteLine($"  {outcome}"));
        if (shown.Note is not "" and var note)
        {
            output.WriteLine(TextTable.Printable($"  Your note, which every viewer of the server can read: {note}"));
        }
    }

    /// <summary>Wraps the text, so that an analyst's words never stand where a label does.</summary>
    private static void WriteLabelled(TextWriter output, string label, string text)
    {
        output.Write($"  {label, -9}");
        int used = 0;
        foreach (string word in text.Split(' '))
        {
            if (used > 0 && used + word.Length > Width)
            {
                output.WriteLine();
                output.Write($"  {"", -9}");
                used = 0;
            }

            output.Write($" {word}");
            used += 1 + word.Length;
        }

        output.WriteLine();
    }

    private static JsonObject ToJson(ShownRequest shown)
    {
        var request = shown.Ask;
        var text = shown.Text;
        var facts = request.Job is { } job ? FactsOf(job, shown.Place.Name) : FactsOf(request, shown.Place.Name);
        facts["time"] = shown.Decision.Time;
        facts["state"] = shown.StateName;
        facts["number"] = shown.Number;
        facts["risk"] = $"{text.Risk}".ToLowerInvariant();
        facts["summary"] = JsonOutput.ArrayOf(Array.ConvertAll(text.Summary, line => $"{line.Label}: {line.Text}"));
        facts["note"] = shown.Note;
        facts["sections"] = new JsonArray([.. shown.Request.Sections.Select(ToJson)]);
        if (shown.Code is not [])
        {
            facts["code"] = JsonSerializer.SerializeToNode(shown.Code, OwnerPage.OwnerPageJson.Default.RequestSectionArray);
        }

        return facts;
    }

    private static JsonObject ToJson(FiledSection section) =>
        new()
        {
            ["id"] = section.Ask.Id,
            ["kind"] = section.Ask.Kind,
            ["title"] = section.Ask.Title,
            ["state"] = ShownRequest.NameOf(section.State),
            ["optional"] = section.Ask.IsOptional,
        };

    private static JsonObject FactsOf(JobRequest job, string node)
    {
        var facts = JsonSerializer.SerializeToNode(job with { Summary = null }, JobRequestJson.Default.JobRequest)!.AsObject();
        facts["kind"] = AskKind.Job;
        facts["node"] = node;
        return facts;
    }

    private static JsonObject FactsOf(Ask request, string table)
    {
        var facts = new JsonObject
        {
            ["id"] = request.Id,
            ["kind"] = request.Kind,
            ["table"] = table,
            ["title"] = request.Title,
            ["author"] = request.Author,
            ["terms"] = request.Terms,
            ["details"] = JsonOutput.ArrayOf(request.Details),
        };
        if (request.Guarantee is { } guarantee)
        {
            facts["guarantee"] = JsonOutput.ArrayOf(guarantee);
        }

        return facts;
    }
}
