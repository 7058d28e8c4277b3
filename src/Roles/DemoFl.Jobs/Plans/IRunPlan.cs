using System.Globalization;
using System.Text.Json.Nodes;

namespace DemoFl.Jobs;

/// <summary>Summary and resource estimate of a local run, derived from the job alone.</summary>
internal interface IRunPlan
{
    /// <summary>An allowance for what a process takes before it holds anything, in bytes; the platform decides the real figure.</summary>
    const long RuntimeBytes = 90_000_000;

    /// <summary>The run folder.</summary>
    string Folder { get; }

    /// <summary>Estimated disk usage in bytes.</summary>
    long FolderBytes { get; }

    /// <summary>The warnings that depend on the size of the data.</summary>
    IEnumerable<Diagnostic> Diagnostics => [];

    /// <summary>Estimated memory of all processes in bytes.</summary>
    long Memory { get; }

    JsonObject ToJson();

    void Write(TextWriter output);

    /// <summary>Formats one labelled line of the plan.</summary>
    static string Line(string name, FormattableString text) => $"{name, -8}  {text.ToString(CultureInfo.InvariantCulture)}";
}
