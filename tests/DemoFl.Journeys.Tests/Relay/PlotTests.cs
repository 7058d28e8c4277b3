using DemoFl.Protocol;
using DemoFl.Rounds;
using static DemoFl.Tests.WatchedPage;

namespace DemoFl.Relay.Tests.Browser;

/// <summary>Console plots of tasks other than training.</summary>
[Collection(ChromiumCollection.Name)]
[Slow]
public sealed class PlotTests(Chromium chromium)
{
    [BrowserFact]
    public async Task Console_OfARunThatCounts_DrawsItsBarsAndTakesTheirWordsForText()
    {
        var rules = Rules.Of(nodes: 3, rounds: 1);
        await using var federation = await Federation.StartAsync(Job.Of("tally", new Tally(), new SubjectState(new byte[1]), 2, rules), s =>
            s with
            {
                HttpPort = 0,
            }
        );
        await using var page = await chromium.OpenAsync(federation.Server.Pages!);
        federation.JoinAll(3, (o, _) => o with { Subjects = new Dictionary<string, IPartySubject> { ["tally"] = new Voice() } });

        await SaysAsync(page.Heading, "Done: 1 round committed");
        await SaysAsync(page.Page.Locator("#curves-title"), "Who said <i>what</i>");
        await CountsAsync(page.Page.Locator("#plot li"), 2);
        await SaysAsync(page.Page.Locator("#plot li").First, "<b>yes</b>3,000");
        await CountsAsync(page.Page.Locator("#plot b b, #curves-title i"), 0);
        Assert.False(await page.Page.Locator("#accuracy-curve").IsVisibleAsync());
    }

    /// <summary>If a model is also evaluated, its curves remain, with the bars and the drawing below.</summary>
    [BrowserFact]
    public async Task Console_OfARunThatEvaluatesAndDraws_ShowsAllOfIt()
    {
        await using var federation = await Federation.StartAsync(
            Job.Of("tally", new Tally(judges: true), new SubjectState(new byte[1]), 2, Rules.Of(nodes: 3, rounds: 1)),
            s => s with { HttpPort = 0 }
        );
        await using var page = await chromium.OpenAsync(federation.Server.Pages!);
        federation.JoinAll(3, (o, _) => o with { Subjects = new Dictionary<string, IPartySubject> { ["tally"] = new Voice() } });

        await SaysAsync(page.Heading, "Done: 1 round committed");
        await SaysAsync(page.Page.Locator("#plot-title"), "Who said <i>what</i>");
        await SaysAsync(page.Page.Locator("#curves-title"), "Model quality");
        await SaysAsync(page.Page.Locator("#loss"), "0.25");
        await page.Page.WaitForFunctionAsync("() => document.getElementById('drawing').naturalWidth === 40");
    }

    [BrowserFact]
    public async Task Console_FromAnotherMachine_WithholdsPlotAndDrawingUntilSignIn()
    {
        string token = new('t', 32);
        await using var federation = await Federation.StartAsync(
            Job.Of("tally", new Tally(judges: true), new SubjectState(new byte[1]), 2, Rules.Of(nodes: 3, rounds: 1)),
            s => s with { HttpPort = 0, AdminToken = new(token) }
        );
        await using var page = await chromium.OpenAsync(federation.Server.Pages!, new() { ExtraHTTPHeaders = [StoredService.ProxyHeader] });
        federation.JoinAll(3, (o, _) => o with { Subjects = new Dictionary<string, IPartySubject> { ["tally"] = new Voice() } });
        await SaysAsync(page.Page.Locator("#loss"), "0.25");
        string state = await page.Page.EvaluateAsync<string>("fetch('console.json').then(response => response.text())");
        Assert.DoesNotContain("Who said", state, StringComparison.Ordinal);

        await page.Page.GetByLabel("Access token").FillAsync(token);
        await page.Page.Keyboard.PressAsync("Enter");
        await CountsAsync(page.Page.Locator("#plot li"), 2);
        await page.Page.WaitForFunctionAsync("() => document.getElementById('drawing').naturalWidth === 40");
    }

    private sealed class Tally(bool judges = false) : IRoundSubject
    {
        public string Name => "tally";

        public NextStep Next(SubjectState state) =>
            state.Content.Length > 1
                ? new NextStep.End(true, "counted")
                : new NextStep.Ask(new SubjectQuestion(new SubjectTerms(Name, state.Hash, 2)));

        public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum) =>
            new(new SubjectState(sum.Integers().SelectMany(BitConverter.GetBytes).ToArray()), new RoundTotals(0, 0, 0, 0, 0));

        public SubjectReport Show(SubjectState state) =>
            state.Content.Length == 1
                ? new()
                : new()
                {
                    HeldOut = judges ? new Judgement(0.25, 0.9) : new Judgement(double.NaN, double.NaN),
                    Drawing = judges
                        ? """<svg xmlns="http://www.w3.org/2000/svg" width="40" height="30"><rect width="40" height="30"/></svg>"""
                        : null,
                    Plot = new Plot(
                        "Who said <i>what</i>",
                        [
                            new PlotBar("<b>yes</b>", BitConverter.ToInt64(state.Content.Span)),
                            new PlotBar("no", BitConverter.ToInt64(state.Content.Span[8..])),
                        ]
                    ),
                };
    }

    private sealed class Voice : IPartySubject
    {
        public string? Objection(RoundOrder order) => null;

        public Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation) =>
            Task.FromResult<PartyAnswer>(new ExactAnswer([1_000, 7]));

        public void Committed(RoundOrder order, int parties, RoundTotals totals) { }
    }
}
