using System.Text.Json.Serialization;
using DemoFl.Coordinator.Events;

namespace DemoFl.Cli.Output;

/// <summary>An event of a command that hosts no run: a market's server or member, or <c>keys install</c>.</summary>
internal abstract record ToolLine : EventLine
{
    protected override JsonSerializerContext Context => ToolLineJson.Default;

    public sealed record MarketListening(string Address, string Contract, string? Escrow) : ToolLine
    {
        internal override string Kind => "listening";
    }

    public sealed record MemberListening(string Address, string? Code, string Account) : ToolLine
    {
        internal override string Kind => "listening";
    }

    public sealed record Copied(IReadOnlyList<string> Files) : ToolLine;

    public sealed record Renewed(IReadOnlyList<string> Files) : ToolLine;
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(ToolLine.MarketListening))]
[JsonSerializable(typeof(ToolLine.MemberListening))]
[JsonSerializable(typeof(ToolLine.Copied))]
[JsonSerializable(typeof(ToolLine.Renewed))]
internal sealed partial class ToolLineJson : JsonSerializerContext;
