using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Coordinator.Events;

namespace DemoFl.Cli.Commands;

/// <summary>What a command found or made: one JSON object under <c>--json</c>, else text for people.</summary>
internal static class Facts
{
    public static Option<bool> JsonOption() => new("--json") { Description = "Print the result as one JSON object." };

    public static void Write(ParseResult parsed, Option<bool> jsonOption, JsonObject facts, Action<TextWriter> text)
    {
        var output = parsed.InvocationConfiguration.Output;
        if (parsed.GetValue(jsonOption)) output.WriteLine(facts.ToJsonString());
        else text(output);
    }

    public static void Write(ParseResult parsed, Option<bool> jsonOption, EventLine line, Action<TextWriter> text) =>
        Write(parsed, jsonOption, line.ToObject(), text);
}
