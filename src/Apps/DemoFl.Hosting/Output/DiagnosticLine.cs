using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using DemoFl.Coordinator.Events;

namespace DemoFl.Hosting.Output;

/// <summary>A diagnostic as a process passes it to its parent: a local run, the Python package or a user's script.</summary>
internal sealed record DiagnosticLine(Diagnostic Diagnostic) : EventLine
{
    private const string Name = "diagnostic";

    internal override string Kind => Name;

    protected override JsonSerializerContext Context => RunLineJson.Default;

    /// <summary>Null for any other line.</summary>
    public static Diagnostic? Parse(string line) =>
        line.StartsWith('{') && Split(line) is (Name, var fields) ? DiagnosticJson.Parse(fields) : null;

    public override JsonObject ToFields() => DiagnosticJson.ObjectOf(Diagnostic);
}
