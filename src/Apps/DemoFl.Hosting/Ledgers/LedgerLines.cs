using System.Globalization;
using DemoFl.Coordinator.Events;
using DemoFl.Learning;
using DemoFl.Ledger;
using DemoFl.Protocol;

namespace DemoFl.Hosting.Ledgers;

/// <summary>Prints a party's ledger events as text or JSON lines.</summary>
/// <param name="output">The destination.</param>
/// <param name="json">Whether to write JSON.</param>
/// <param name="heldOut">Held-out examples; if empty, no error is shown.</param>
internal sealed class LedgerLines(TextWriter output, bool json, Dataset heldOut) : ILedgerObserver
{
    /// <summary>Number of rejected blocks.</summary>
    public int Refused { get; private set; }

    /// <summary>The diagnostics so far, for the report.</summary>
    public List<Diagnostic> Diagnostics { get; } = [];

    /// <summary>Keeps each diagnostic, and prints it as an event or through the sink.</summary>
    public void Warn(params IEnumerable<Diagnostic> diagnostics)
    {
        foreach (var diagnostic in diagnostics)
        {
            Diagnostics.Add(diagnostic);
            if (json)
            {
                DiagnosticSink.Admit(diagnostic);
                output.WriteLine(RunLine.Of(diagnostic).ToJson());
            }
            else
            {
                DiagnosticSink.Report(diagnostic);
            }
        }
    }

    public void On(LedgerEvent happened)
    {
        switch (happened)
        {
            case LedgerEvent.Added m:
                Show(m.Block, m.State);
                break;
            case LedgerEvent.Refused m:
                Refused++;
                Say(
                    new LedgerLine.RefusedBlock(m.Height, m.Writer, m.Objection),
                    $"  block {m.Height}: the block from {m.Writer} is rejected: {m.Objection}"
                );
                break;
            case LedgerEvent.Caught m:
                Say(
                    new LedgerLine.CaughtLying(m.Who),
                    $"  {m.Who} signed conflicting messages for one block (equivocation); do not trust it"
                );
                break;
            case LedgerEvent.Overturned m:
                Say(new LedgerLine.Overturned(m.Blocks), $"  the last {m.Blocks} blocks are orphaned: another fork has more proof of work");
                break;
        }
    }

    /// <summary>The model's held-out error, or null without held-out examples.</summary>
    public double? ErrorOf(LedgerState state) => heldOut.Count > 0 ? state.Network.ErrorOn(heldOut) : null;

    private void Show(Block block, LedgerState state)
    {
        string writer = state.Terms.Holders[block.Head.Writer].Name;
        double? error = ErrorOf(state);
        string[] omitted = [.. state.Omitted.Select(party => state.Terms.Holders[party].Name)];
        var added = new LedgerLine.AddedBlock(state.Height, writer, [.. state.LeftOut], omitted, error, state.Spent, state.Last.ToString());
        string text = string.Create(CultureInfo.InvariantCulture, $"block {state.Height, 4}  by {writer}");
        if (error is not null)
        {
            text += $"  error {NumberText.Percent(error.Value)}";
        }

        if (state.Spent is not null)
        {
            text += $"  epsilon spent {NumberText.Trimmed(state.Spent.Value)}";
        }

        text += $"  excluded: {string.Join(' ', state.LeftOut.DefaultIfEmpty("nobody"))}";
        if (omitted is not [])
        {
            text += $"  omitted: {string.Join(' ', omitted)}";
        }

        Say(added, text);
    }

    private void Say(LedgerLine line, string text) => output.WriteLine(json ? line.ToJson() : text);
}
