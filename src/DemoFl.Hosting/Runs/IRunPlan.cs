using System.Globalization;
using System.Text.Json.Nodes;

namespace DemoFl.Hosting.Runs;

/// <summary>Summary and resource estimate of a local run, derived from the job alone.</summary>
internal interface IRunPlan
{
    /// <summary>The run folder.</summary>
    string Folder { get; }

    /// <summary>Estimated disk usage in bytes.</summary>
    long FolderBytes { get; }

    /// <summary>Estimated memory of all processes in bytes.</summary>
    long Memory { get; }

    JsonObject ToJson();

    void Write(TextWriter output);

    /// <summary>Formats one labelled line of the plan.</summary>
    static string Line(string name, FormattableString text) => $"{name, -8}  {text.ToString(CultureInfo.InvariantCulture)}";
}
