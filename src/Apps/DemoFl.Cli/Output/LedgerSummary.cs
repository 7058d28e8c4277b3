using System.Globalization;
using System.Text.Json.Nodes;
using DemoFl.Hosting.Ledgers;
using DemoFl.Ledger;
using DemoFl.Protocol;

namespace DemoFl.Cli.Output;

/// <summary>The output of <c>ledger verify</c>.</summary>
internal static class LedgerSummary
{
    public static readonly string[] TallyHeader = ["party", "role", "written", "excluded", "omitted", "earned", "owes"];

    public static IEnumerable<string[]> TallyRows(LedgerAudit audit)
    {
        // Two decimals, and more for a reward below 1.
        double reward = audit.Last!.Terms.Reward;
        string format = $"F{(reward is > 0 and < 1 ? 2 - (int)Math.Floor(Math.Log10(reward)) : 2)}";
        return audit.Tally!.Accounts.Select(a =>
            new[] { a.Name, RoleOf(a), $"{a.Written}", $"{a.Excluded}", $"{a.Omitted}", Amount(a.Earned), Amount(a.Owes) }
        );

        string Amount(double value) => value.ToString(format, CultureInfo.InvariantCulture);
    }

    public static JsonObject ToJson(LedgerAudit audit, string? problem) =>
        new()
        {
            ["whole"] = problem is null,
            ["finished"] = audit.IsFinished,
            ["failure"] = audit.Failure,
            ["blocks"] = audit.Last?.Height ?? 0,
            ["sha256"] = audit.Last?.Last.ToString(),
            ["epsilonSpent"] = audit.Last?.Spent,
            ["leftOut"] = ToJson(audit.Tally?.Excluded ?? []),
            ["modelBlock"] = audit.ModelBlock,
            ["signedBlocks"] = audit.Tip?.Height,
            ["tally"] = new JsonArray([.. (audit.Tally?.Accounts ?? []).Select(ToJson)]),
            ["problem"] = problem,
        };

    /// <summary>The numbers of excluded vectors by party, the highest first.</summary>
    private static JsonObject ToJson(Dictionary<string, int> excluded)
    {
        var highestFirst = excluded.OrderByDescending(party => party.Value).ThenBy(party => party.Key, StringComparer.Ordinal);
        var json = new JsonObject();
        foreach (var (name, count) in highestFirst)
        {
            json.Add(name, count);
        }

        return json;
    }

    public static void Write(LedgerAudit audit, TextWriter output)
    {
        var last = audit.Last!;
        output.WriteLine($"{audit.Headline}. Last SHA-256: {last.Last}");
        Array.ForEach(audit.Findings, finding => output.WriteLine(TextTable.Printable(finding)));
        output.WriteLine(last.Spent is { } spent ? $"Epsilon spent: {NumberText.Trimmed(spent)}." : "The gradients have no noise.");
        output.WriteLine();
        var table = new TextTable(TallyHeader);
        foreach (string[] row in TallyRows(audit))
        {
            table.Add(row);
        }

        table.Write(output);
    }

    private static string RoleOf(LedgerTally.Account account) => account.HasData ? "data holder" : "computing node";

    private static JsonObject ToJson(LedgerTally.Account account) =>
        new()
        {
            ["party"] = account.Name,
            ["hasData"] = account.HasData,
            ["written"] = account.Written,
            ["excluded"] = account.Excluded,
            ["omitted"] = account.Omitted,
            ["earned"] = account.Earned,
            ["owes"] = account.Owes,
        };
}
