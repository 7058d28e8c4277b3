using System.Diagnostics;
using System.Text.Json.Nodes;
using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Reports;
using DemoFl.Hosting.Runs;

namespace DemoFl.Cli.Output;

/// <summary>Plain lines where there is no terminal, or the server's JSON as it is.</summary>
internal sealed class LineDisplay(TextWriter output, bool json, bool withText = false) : IRunDisplay
{
    private static readonly TimeSpan WaitingLinesApart = TimeSpan.FromSeconds(2);
    private long _lastWaiting = Stopwatch.GetTimestamp();

    public void Event(RunLine happened, string text, string line)
    {
        // The line that names the last missing members must not be skipped, since no other may follow for hours.
        if (!json && happened is RunLine.WaitingForNodes waiting && (waiting.Absent is null || waiting.Present < waiting.Needed))
        {
            if (Stopwatch.GetElapsedTime(_lastWaiting) < WaitingLinesApart)
            {
                return;
            }

            _lastWaiting = Stopwatch.GetTimestamp();
        }

        if (json || text.Length > 0)
        {
            output.WriteLine(json ? JsonOf(line, text) : $"  {text}");
        }
    }

    public void Round(ReportedRound row, string line)
    {
        string text = string.Join(output.NewLine, RoundTable.HeldOutFigures(row).Prepend(RoundTable.Line(row)));
        output.WriteLine(json ? JsonOf(line, RoundTable.Line(row)) : text);
    }

    private string JsonOf(string line, string text)
    {
        if (!withText)
        {
            return line;
        }

        var fields = JsonNode.Parse(line)!;
        fields["text"] = text.Trim();
        return fields.ToJsonString();
    }
}
