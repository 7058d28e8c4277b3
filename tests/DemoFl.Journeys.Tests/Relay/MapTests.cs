using Microsoft.Playwright;
using static DemoFl.Tests.WatchedPage;

namespace DemoFl.Relay.Tests.Browser;

/// <summary>Rendering of states that are slow to produce for real: many nodes, every kind of fault, a job list.</summary>
[Collection(ChromiumCollection.Name)]
[Slow]
public sealed class MapTests(Chromium chromium) : IAsyncLifetime
{
    /// <summary>Script that finds pairs of overlapping labels.</summary>
    private const string Overlaps = """
        () => {
          const boxes = [...document.querySelectorAll('#map .name, #map .slot')].map(n => [n.textContent, n.getBoundingClientRect()])
          return boxes.flatMap(([a, x], i) => boxes.slice(i + 1).filter(([, y]) => x.left < y.right && y.left < x.right && x.top + 3 < y.bottom && y.top + 3 < x.bottom).map(([b]) => `${a} ${b}`))
        }
        """;

    private Federation _server = null!;

    /// <summary>A real server supplies the page; the tests intercept its data requests.</summary>
    public async ValueTask InitializeAsync() =>
        _server = await Federation.StartAsync(Rules.Of(nodes: 3, rounds: 1), with: s => s with { HttpPort = 0 });

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [BrowserFact]
    public async Task Map_OfAnySize_NamesLeadersAndUnhealthyNodes()
    {
        foreach (int size in new[] { 3, 10, 100, 1000 })
        {
            var made = new MadeFederation(size).With(1, new { silent = true });
            int[] troubled = size == 3 ? [] : [size / 2, size - 2, size - 1];
            if (troubled is [int late, int gone, int out_])
            {
                made.With(late, new { part = "Training" })
                    .With(gone, new { present = false })
                    .With(
                        out_,
                        new
                        {
                            part = "Out",
                            cause = "Late",
                            why = "too late",
                        }
                    );
            }

            await using var page = await OpenAsync(made);
            await CountsAsync(page.Page.Locator("#map .nodes > g"), size);
            var names = page.Page.Locator("#map .name");
            foreach (int node in troubled.Concat([0, 1, 2]))
            {
                await CountsAsync(names.Filter(new() { HasText = MadeFederation.NameOf(node) }), 1);
            }

            Assert.Empty(await page.Page.EvaluateAsync<string[]>(Overlaps));
            Assert.True(
                size < 1000
                    || await page.Page.EvaluateAsync<int>("document.getAnimations().filter(a => a.effect.target.closest('#map')).length")
                        == 0
            );
        }
    }

    /// <summary>The reason appears on the map, in the list next to it, and in the node table.</summary>
    [BrowserFact]
    public async Task Node_ThatTakesNoPart_SaysWhyAndWhatToDo()
    {
        var made = new MadeFederation(11)
            .With(0, new { silent = true })
            .With(3, new { part = "Training" })
            .With(
                4,
                new
                {
                    part = "Out",
                    cause = "Declined",
                    why = "k_min is 3, <b>below</b> this node's floor of 5",
                }
            )
            .With(
                5,
                new
                {
                    part = "Out",
                    cause = "Late",
                    why = "its update was not complete at the upload deadline",
                }
            )
            .With(6, new { part = "Idle", keyed = false })
            .With(
                7,
                new
                {
                    present = false,
                    part = "Out",
                    cause = "Left",
                    why = "left",
                }
            )
            .With(
                8,
                new
                {
                    present = false,
                    cause = "Refused",
                    why = "'clinic-0008' is not in the roster.",
                }
            );
        (int Node, string Why, string Next)[] expected =
        [
            (0, "not responding", "another node takes its slot"),
            (3, "twice the median time", "upload-deadline"),
            (4, "<b>below</b> this node's floor", "settings refuse this round"),
            (5, "not complete at the upload deadline", "lower fraction"),
            (6, "no keys with the leaders", "key-deadline"),
            (7, "not connected", "reconnects automatically"),
            (8, "not admitted: 'clinic-0008' is not in the roster", "Fix the cause shown"),
        ];
        await using var page = await OpenAsync(made);
        await page.Page.GetByText("Nodes as a table").ClickAsync();
        foreach (var (node, why, next) in expected)
        {
            string name = MadeFederation.NameOf(node);
            await SaysAllAsync(page.Page.Locator("#nodes tr").Filter(new() { HasText = name }), why, next);
            await SaysAllAsync(page.Page.Locator("#map .node").Filter(new() { HasText = name }).Locator("title"), why, next);
        }

        // Six reasons at a time, the most urgent first.
        await CountsAsync(page.Page.Locator("#reasons li"), 6);
        await SaysAllAsync(page.Page.Locator("#reasons li").First, MadeFederation.NameOf(0), "not responding");
        await CountsAsync(page.Page.Locator("#reasons b, #nodes b"), 0);
    }

    [BrowserFact]
    public async Task Jobs_OfAService_AreListedWithTheOneThatRunsFirst()
    {
        JsonObject Job(int number, string state, int committed) =>
            new()
            {
                ["number"] = number,
                ["name"] = $"trial <i>{number}</i>",
                ["model"] = "mlp:32",
                ["state"] = state,
                ["committed"] = committed,
                ["wanted"] = 20,
                ["submitted"] = 1_700_000_000_000,
            };
        await using var page = await OpenAsync(
            new MadeFederation(3) { Jobs = [Job(1, "done", 20), Job(2, "runs", 7), Job(3, "waits", 0)] }
        );
        var rows = page.Page.Locator("#job-list tr");
        await CountsAsync(rows, 3);
        await SaysAllAsync(rows.Nth(0), "2 trial <i>2</i>", "runs", "7 of 20");
        await SaysAllAsync(rows.Nth(1), "3 trial", "waits");
        await SaysAllAsync(rows.Nth(2), "1 trial", "done");
        Assert.Equal("true", await rows.Nth(0).GetAttributeAsync("aria-current"));
        await SaysAsync(page.Page.Locator("#facts"), "job 2, trial <i>2</i>");

        // Rounds are sorted by number, not by last change.
        Assert.Equal(["1", "2"], await page.Page.Locator("#timeline [role=option] > span").AllTextContentsAsync());
    }

    [BrowserFact]
    public async Task Members_OfflineOrWaitingForTheirOwner_AreToldApart()
    {
        const string Results = """
            {"jobs": [], "online": [{"name": "clinic-0007", "datasets": [], "holds": ["job 1: its owner has not decided"]}],
             "members": [{"name": "lakeside", "lastSeen": 1700000000000, "version": "0.4.0", "reasons": []},
                         {"name": "hilltop", "removed": true, "reasons": []}]}
            """;
        var made = new MadeFederation(10).With(7, new { present = false });
        await using var page = await OpenAsync(made);
        await page.Page.EvaluateAsync(
            "async text => { (await import('./console/session.js')).session.results = JSON.parse(text) }",
            Results
        );

        await SaysAsync(page.Page.Locator("#online-title"), "1 node online, 1 offline");
        await SaysAllAsync(page.Page.Locator("#online-list li").First, "lakeside", "last seen", "version 0.4.0", "offline");
        await SaysAllAsync(page.Page.Locator("#online-list li").Nth(1), "hilltop", "removed");
        await SaysAllAsync(page.Page.Locator("#reasons li"), "its owner has not decided", "joins by itself");
    }

    private Task<WatchedPage> OpenAsync(MadeFederation made) => chromium.OpenAsync(_server.Server.Pages!, prepare: made.AnswerAsync);

    private static async Task SaysAllAsync(ILocator element, params string[] texts)
    {
        foreach (string text in texts)
        {
            await SaysAsync(element, text);
        }
    }
}
