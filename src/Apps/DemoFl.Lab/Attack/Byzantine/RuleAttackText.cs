using System.Globalization;
using System.Text.Json.Nodes;

namespace DemoFl.Lab.Attack.Byzantine;

/// <summary>Formats the results of poisoning and replay attacks as text or JSON.</summary>
internal static class RuleAttackText
{
    public static void Write(RuleAttacks attacks, IReadOnlyList<RuleRow> rows, IReadOnlyList<Replay> replays, TextWriter output)
    {
        output.WriteLine(
            $"""
            {RuleAttacks.Parties} parties train {attacks.Model}, and {attacks.Liars} of them are Byzantine. Test error in %, by attack:

            """
        );
        var table = new TextTable([.. PoisoningAttacks.All.Select(lie => lie.Name).Prepend("layout").Prepend("rule")]);
        foreach (var row in rows)
        {
            table.Add(
                row.Errors.Select(error => error.ToString("0.0", CultureInfo.InvariantCulture)).Prepend(row.Layout).Prepend(row.Rule)
            );
        }

        table.Write(output);
        output.WriteLine(
            """

            'late' resends the first round's update as a new one; 'repeated' copies an honest party's update. Neither can be
            detected, and neither does much damage. Replayed and late protocol messages are rejected:

            """
        );
        var refusals = new TextTable("message", "to", "refused");
        foreach (var replay in replays)
        {
            refusals.Add(replay.Message, replay.Receiver, replay.Refusal ?? "NO: IT COUNTS");
        }

        refusals.Write(output);
    }

    public static JsonObject ToJson(RuleAttacks attacks, IReadOnlyList<RuleRow> rows, IReadOnlyList<Replay> replays) =>
        new()
        {
            ["model"] = attacks.Model,
            ["data"] = attacks.Data,
            ["parties"] = RuleAttacks.Parties,
            ["liars"] = attacks.Liars,
            ["rules"] = new JsonArray([
                .. rows.Select(row =>
                    (JsonNode)
                        new JsonObject
                        {
                            ["rule"] = row.Rule,
                            ["layout"] = row.Layout,
                            ["errors"] = new JsonObject(
                                PoisoningAttacks.All.Select(
                                    (lie, i) => KeyValuePair.Create(lie.Name, (JsonNode?)Math.Round(row.Errors[i], 2))
                                )
                            ),
                        }
                ),
            ]),
            ["messages"] = new JsonArray([
                .. replays.Select(replay =>
                    (JsonNode)
                        new JsonObject
                        {
                            ["message"] = replay.Message,
                            ["receiver"] = replay.Receiver,
                            ["refused"] = replay.Refusal is not null,
                            ["reason"] = replay.Refusal,
                        }
                ),
            ]),
        };
}
