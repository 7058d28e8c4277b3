using System.Text.Json;
using Microsoft.Playwright;

namespace DemoFl.Relay.Tests.Browser;

/// <summary>Fake console state of a federation in round 2, with any size and any faults.</summary>
internal sealed class MadeFederation
{
    private readonly JsonArray _nodes;

    public MadeFederation(int nodes, int leaders = 3)
    {
        Size = nodes;
        Leaders = leaders;
        _nodes =
        [
            .. Enumerable
                .Range(0, nodes)
                .Select(n => new JsonObject
                {
                    ["id"] = $"{n:x8}".PadRight(64, '0'),
                    ["name"] = NameOf(n),
                    ["present"] = true,
                    ["keyed"] = true,
                    ["part"] = "In",
                    ["awaited"] = false,
                    ["silent"] = false,
                }),
        ];
        for (int slot = 0; slot < leaders; slot++)
        {
            _nodes[slot]!["slot"] = slot;
        }
    }

    public int Size { get; }

    public int Leaders { get; }

    /// <summary>Jobs of a service; null for a server that has a single run.</summary>
    public JsonArray? Jobs { get; set; }

    /// <summary>The run's task; null for a program's own.</summary>
    public string? TaskName { get; init; }

    /// <summary>The unit of a progress of 12 in 60, which the protocol reached in round 14; null for a run in round 2.</summary>
    public string? Unit { get; init; }

    public string RoundKind { get; init; } = "Training";

    public static string NameOf(int node) => $"clinic-{node:0000}";

    /// <summary>Overrides a node's fields in <c>/console.json</c>.</summary>
    public MadeFederation With(int node, object changes)
    {
        foreach (var (key, value) in JsonSerializer.SerializeToNode(changes)!.AsObject().ToArray())
        {
            _nodes[node]![key] = value?.DeepClone();
        }

        return this;
    }

    /// <summary>Serves the state to a polling page.</summary>
    public async Task AnswerAsync(IBrowserContext browser)
    {
        await browser.RouteAsync("**/console/events", route => route.FulfillAsync(new() { Status = 204 }));
        await browser.RouteAsync("**/console.json", route =>
            route.FulfillAsync(new() { ContentType = "application/json", Body = Frame().ToJsonString() })
        );
    }

    private JsonObject Frame()
    {
        long now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        int open = Unit is null ? 2 : 15;
        JsonObject Round(int number, string state, params (string Name, long Ago)[] stages) =>
            new()
            {
                ["number"] = number,
                ["state"] = state,
                ["kind"] = RoundKind,
                ["selected"] = Size,
                ["in"] = Size,
                ["resealed"] = 0,
                ["replacements"] = new JsonArray(),
                ["lateAfter"] = now - 1000,
                ["stages"] = new JsonArray([.. stages.Select(s => (JsonNode)new JsonObject { ["name"] = s.Name, ["at"] = now - s.Ago })]),
            };
        return new JsonObject
        {
            ["cursor"] = "made.0.1",
            ["whole"] = true,
            ["now"] = now,
            ["run"] = new JsonObject
            {
                ["id"] = new string('a', 32),
                ["model"] = "softmax",
                ["task"] = TaskName,
                ["progress"] = Unit is null
                    ? null
                    : new JsonObject
                    {
                        ["done"] = 12,
                        ["total"] = 60,
                        ["unit"] = Unit,
                    },
                ["layout"] = "Masked",
                ["phase"] = "InRound",
                ["term"] = 1,
                ["committed"] = 1,
                ["wanted"] = 3,
                ["leaders"] = Leaders,
                ["kMin"] = 3,
                ["holding"] = false,
                ["operable"] = false,
                ["reveals"] = "The server learns each round's sum.",
            },
            ["load"] = new JsonObject
            {
                ["traffic"] = new JsonObject { ["up"] = 1, ["down"] = 1 },
                ["queues"] = new JsonArray(),
            },
            ["nodes"] = _nodes.DeepClone(),
            ["log"] = new JsonArray(),
            ["jobs"] = Jobs?.DeepClone(),
            ["rounds"] = new JsonArray(
                Round(open, "open", ("Uploading", 6000)),
                Round(open - 1, "committed", ("Uploading", 9000), ("Ended", 7000))
            ),
        };
    }
}
